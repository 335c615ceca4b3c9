// The merged log of all nodes, around the selected event.

const LOG_CONTEXT = 200; // lines rendered before and after the selection

class Logs {
  constructor(run, go) {
    this.run = run;
    this.go = go;
    this.box = document.getElementById('log-lines');
    this.events = run.output.map(line => line.event);
    // A closed box cannot be scrolled.
    this.box?.parentElement.addEventListener('toggle', () => this.show(this.selected));
  }

  show(event) {
    const { run, box } = this;
    if (!box || event === undefined) return;
    this.selected = event;
    const next = after(this.events, event), first = Math.max(0, next - LOG_CONTEXT);
    box.replaceChildren(...run.output.slice(first, next + LOG_CONTEXT).map(line => {
      const row = make('button');
      row.type = 'button';
      row.className = line.event === event ? 'current' : line.event > event ? 'later' : '';
      const source = line.node ? 'n' + line.node : ''; // a service's lines start with its name
      row.append(make('time', clock(run.time[line.event])), make('b', source), make('span', line.text));
      row.onclick = () => this.go(line.event);
      return row;
    }));
    const latest = box.children[next - first - 1];
    box.scrollTop = latest ? latest.offsetTop + latest.offsetHeight - box.clientHeight * 0.8 : 0;
  }
}
