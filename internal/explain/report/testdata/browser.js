// Tries the page as a person would, and leaves what came of it as text. The test puts `expected` before it: what some nodes were after some events.
{
  const results = [];
  const check = (name, ok, seen) => results.push({ name, ok: Boolean(ok), seen: String(seen) });
  const errors = window.errors;
  canvas.setPointerCapture = () => {}; // there is no real pointer
  const at = (type, x, y, more = {}) => {
    const r = canvas.getBoundingClientRect();
    const Event = type === 'wheel' ? WheelEvent : PointerEvent;
    canvas.dispatchEvent(new Event(type, { clientX: r.left + x, clientY: r.top + y, bubbles: true, cancelable: true, pointerId: 1, pointerType: 'mouse', ...more }));
  };
  const click = (x, y) => { at('pointerdown', x, y, { buttons: 1 }); at('pointerup', x, y); };
  const press = (key, more = {}) => document.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true, ...more }));
  const text = id => document.getElementById(id).textContent;
  const painted = () => {
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height), seen = new Set();
    for (let i = 0; i < data.length; i += 4 * 97) seen.add(data[i] << 16 | data[i + 1] << 8 | data[i + 2]);
    return seen.size;
  };
  try {
    check('opens at the violation', drawing.selected === run.focus && text('where').includes('occurs'), text('where'));
    const x = drawing.x(run.focus);
    check('and shows it', x > drawing.label && x < drawing.wide, x);
    check('the clients fit', drawing.height <= box.clientHeight, `${drawing.height} of ${box.clientHeight}`);
    const written = /write of (\S+) was/.exec(document.querySelector('h1').textContent)[1];
    const marked = run.operations.filter(op => op.marked).map(op => run.did(op));
    check('the write of the headline is highlighted', marked.some(op => op.includes(`write ${written} `)), marked);
    check('and is in the figure', document.querySelector('#figure .missed').title.endsWith(written), text('figure'));
    check('something is drawn', painted() > 8, painted());

    for (const { event, node, term, role, last, commit, up } of expected) {
      const s = run.nodes[node - 1].state(run.id.indexOf(event));
      const same = s && (s.flags & 1) === (up ? 1 : 0) && s.term === term && s.role === role && s.last === last && s.commit === commit;
      check(`n${node} is right after event ${event}`, same, JSON.stringify(s));
    }

    const second = run.steps.findLastIndex(s => run.lane(s.event) && s.event !== run.focus && drawing.x(s.event) > drawing.label + 20);
    const step = run.steps[second].event;
    click(drawing.x(step), drawing.middle(run.lane(step)) - drawing.scroll);
    check('a click selects a step', drawing.selected === step && text('what').startsWith(`${second + 1}. `), text('what'));
    const lane = names.lanes[[...drawing.row.keys()].indexOf(run.lane(step))].textContent;
    check('the names say what the nodes were then', lane.includes(`term ${run.nodes[run.lane(step) - 1].state(step).term}`), lane);
    check('causes and effects are offered', document.querySelectorAll('#links button').length > 0, text('links'));
    document.querySelector('#links button').click();
    check('and lead there', drawing.selected !== step, drawing.selected);

    open();
    const middle = drawing.label + 300, before = axis.scale, under = axis.event(300);
    at('wheel', middle, 100, { deltaY: -400 });
    check('the wheel zooms in', axis.scale > 1.5 * before, `${before} → ${axis.scale}`);
    check('at the mouse', Math.abs(axis.event(300) - under) <= 1, `${under} → ${axis.event(300)}`);
    const zoomed = axis.scale;
    press('-');
    check('a key zooms out', axis.scale < zoomed, axis.scale);
    const left = axis.left;
    at('pointerdown', middle, 100, { buttons: 1 });
    at('pointermove', middle - 80, 100, { buttons: 1 });
    at('pointerup', middle - 80, 100);
    check('dragging moves it', axis.left > left, `${left} → ${axis.left}`);

    open();
    const last = drawing.selected;
    press('ArrowLeft');
    check('a key goes to the step before', run.stepAt.get(drawing.selected) === run.stepAt.get(last) - 1, drawing.selected);
    press('.');
    check('another to the next event', drawing.selected > 0 && !run.steps.some(s => s.event === drawing.selected) || run.stepAt.has(drawing.selected), drawing.selected);

    search.value = 'Becomes Leader';
    look();
    const none = text('found');
    search.value = 'receives a VOTE from';
    look();
    search.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));
    check('search finds events', drawing.found.length > 1 && run.text(drawing.selected).includes('a vote from'),
      `${none}; ${text('found')}`);
    const first = drawing.selected;
    search.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));
    check('and goes on to the next', drawing.selected !== first && /^\d+ of \d+$/.test(text('found')), text('found'));

    press('t');
    check('time can be the clock\'s', !axis.even && axis.px(run.size - 1) > axis.px(0), axis.even);
    press('t');
    const theme = document.documentElement.dataset.theme, paper = drawing.c.paper;
    press('d');
    check('dark becomes light, or light dark', document.documentElement.dataset.theme !== theme && drawing.c.paper !== paper, drawing.c.paper);
    press('9');
    press('0');
    drawing.draw();
    check('nothing failed', errors.length === 0, errors.join('\n'));
  } catch (e) {
    check('the checks ran to their end', false, e.stack);
  }
  const out = document.createElement('pre');
  out.id = 'results';
  out.textContent = JSON.stringify(results);
  document.body.append(out);
}
