// Looks at the page of a check that judges a longer time, with the share of futures that fail, and leaves what came of it as text.
{
  const results = [];
  const check = (name, ok, seen) => results.push({ name, ok: Boolean(ok), seen: String(seen) });
  const text = id => document.getElementById(id).textContent;
  try {
    const last = run.steps.at(-1);
    check('it opens when the check ended', drawing.selected === run.focus && last.event === run.focus, drawing.selected);
    check('which is no fault of a node', last.fails && last.lane === 0, JSON.stringify(last));
    check('and says so', text('what').endsWith('he check fails') && text('where').startsWith('2.500 s'),
      text('what') + text('where'));
    check('what happened then is no cause', text('links') === '' && text('changes') === '', text('links'));
    check('the odds have a row', drawing.head > HEAD && text('lanes').includes('failing reruns'), drawing.head);
    const colours = new Set(), { data } = drawing.pen.getImageData(0, HEAD * drawing.ratio, canvas.width, (ODDS - 2) * drawing.ratio);
    for (let i = 0; i < data.length; i += 4) colours.add([data[i], data[i + 1], data[i + 2]].join());
    check('with a curve', colours.size > 5, colours.size);
    const before = drawing.selected;
    document.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft', bubbles: true, cancelable: true }));
    check('earlier steps are events', drawing.selected < before && !text('where').includes('fails'), text('where'));
    check('nothing failed', errors.length === 0, errors.join('\n'));
  } catch (e) {
    check('the checks ran to their end', false, e.stack);
  }
  const out = document.createElement('pre');
  out.id = 'results';
  out.textContent = JSON.stringify(results);
  document.body.append(out);
}
