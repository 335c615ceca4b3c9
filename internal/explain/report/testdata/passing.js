// Inspects the page of a passing run, and appends the results for the test to read.
{
  const results = [];
  const check = (name, ok, seen) => results.push({ name, ok: Boolean(ok), seen: String(seen) });
  const text = id => document.getElementById(id).textContent;
  try {
    const x = drawing.x(drawing.selected);
    check('opens on the first action', text('where').startsWith('1.000 s') && x > drawing.label && x < drawing.wide, x);
    const split = run.nodes.flatMap(n => n.bands.filter(b => b.split).map(b => b.term));
    check('marks both candidates of the split vote', split.join() === '2,2', split);
    const asks = [...run.kind.keys()].filter(i => run.kind[i] === ASK), labels = asks.map(i => labelOf(run, i));
    check('tells PreVote from RequestVote',
      new Set(labels).size === 2 && asks.every((i, k) => run.text(i).includes(labels[k])), labels);
    const nodes = new Set([...document.querySelectorAll('#log-lines b')].map(b => b.textContent));
    check('merges the logs as plain text', [...nodes].sort().join() === 'n1,n2,n3', [...nodes]);
    const before = drawing.selected;
    document.querySelector('#log-lines .later').click();
    check('a log line selects its event', drawing.selected > before, drawing.selected);
    search.value = 'handling';
    look();
    check('search covers the logs', drawing.found.length > 10, text('found'));
    check('no script errors', errors.length === 0, errors.join('\n'));
  } catch (e) {
    check('the checks complete', false, e.stack);
  }
  const out = make('pre', JSON.stringify(results));
  out.id = 'results';
  document.body.append(out);
}
