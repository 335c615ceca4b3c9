// The nodes' timers, read from the columns that timers.go writes, and drawn above each node's role.

function readTimers({ kinds, spans }) {
  const all = [];
  for (let i = 0, start = 0; i < (spans?.length ?? 0); i += 6) {
    const [node, kind, gap, earliest, latest, end] = spans.slice(i, i + 6), [timer, cause, ending] = kinds[kind];
    start += gap;
    all.push({ node, timer, cause, ending, start, earliest: start + earliest, latest: start + latest, end: start + end });
  }
  return all;
}

// describeTimers returns a sentence for each timer of an event's node that starts, runs or ends at that event.
function describeTimers(run, i) {
  const at = run.time[i];
  return run.timers.filter(t => t.node === run.node[i] && t.start <= at && at <= t.end).map(t => {
    const due = (t.earliest < t.latest ? lasting(t.earliest - t.start) + ' to ' : '') + lasting(t.latest - t.start);
    return `The ${t.timer} timer was due ${due} after ${t.cause}, and ${t.ending} after ${lasting(t.end - t.start)}.`;
  });
}

// xAt returns the position of a time, between those of the events around it.
function xAt(drawing, time) {
  const { run } = drawing, i = Math.max(0, after(run.time, time) - 1);
  if (i + 1 >= run.size || run.time[i] >= time) return drawing.x(i);
  return drawing.x(i) + (drawing.x(i + 1) - drawing.x(i)) * (time - run.time[i]) / (run.time[i + 1] - run.time[i]);
}

// drawTimers draws a line from each restart, which is thick while the timer is due, and a diamond where it fires.
function drawTimers(drawing, id, y) {
  const { pen, run, c } = drawing, from = run.time[drawing.first], to = run.time[drawing.last];
  for (const t of run.timers) {
    if (t.node !== id || t.end < from || t.start > to) continue;
    const x = time => Math.max(drawing.label - 9, Math.min(drawing.wide + 9, xAt(drawing, Math.min(time, t.end))));
    const start = x(t.start), due = x(t.earliest), late = x(t.latest), end = x(t.end);
    if (end - start < (t.timer === 'heartbeat' ? 14 : 2)) continue;
    const slack = (t.latest - t.start) / 10, fired = t.ending === 'fired';
    pen.fillStyle = c.soft;
    pen.fillRect(start, y - 3, 1, 6);
    pen.fillRect(start, y - 0.5, end - start, 1);
    pen.fillStyle = c.candidate;
    pen.fillRect(due, y - 2, late - due, 4);
    pen.fillStyle = c.bad;
    if (t.end > t.latest + slack) pen.fillRect(late, y - 2, end - late, 4);
    if (!fired && t.ending !== 'was forced') continue;
    pen.beginPath();
    for (const [dx, dy] of [[-4, 0], [0, -4], [4, 0], [0, 4]]) pen.lineTo(end + dx, y + dy);
    pen.fillStyle = !fired ? c.faint : t.end < t.earliest - slack ? c.bad : c.ink;
    pen.fill();
  }
}
