// Where events stand from left to right. Time is either spread evenly over the steps of the story, with what is between two of them squeezed
// between them, or it is the clock's.

class Axis {
  constructor(run) {
    this.run = run;
    this.x = new Float64Array(run.size);
    // room is how far an event is from its neighbours.
    this.room = new Float64Array(run.size);
    this.left = 0;
    this.scale = 100; // pixels for a unit
    this.width = 800;
    this.spread(run.steps.length > 1);
  }

  spread(even) {
    const { run, x } = this, n = run.size;
    this.even = even;
    if (even) {
      const stops = run.steps.map(s => s.event);
      let unit = 0, last = 0;
      const fill = (to, width) => {
        const many = to - last;
        for (let i = last; i < to; i++) x[i] = unit + width * (i - last) / many;
        unit += width;
        last = to;
      };
      if (stops[0] > 0) fill(stops[0], 0.8);
      for (let k = 1; k < stops.length; k++) fill(stops[k], 1 + 0.12 * Math.log10(1 + run.time[stops[k]] - run.time[stops[k - 1]]));
      x[last] = unit;
      if (last < n - 1) {
        const many = n - last, width = 0.8;
        for (let i = last; i < n; i++) x[i] = unit + width * (i - last) / many;
      }
    } else {
      for (let i = 0; i < n; i++) x[i] = run.time[i] / 1000;
    }
    for (let i = 0; i < n; i++) {
      const a = Math.max(0, i - 3), b = Math.min(n - 1, i + 3);
      this.room[i] = b > a ? (x[b] - x[a]) / (b - a) : 1;
    }
    this.total = Math.max(x[n - 1], 1e-3);
  }

  // px is where an event stands on the screen; one that is yet to come stands at the end.
  px(i) { return i < this.run.size ? (this.x[Math.max(0, i)] - this.left) * this.scale : (this.total - this.left) * this.scale + 30; }

  // event is the place of the last event up to a place on the screen.
  event(px) { return Math.max(0, after(this.x, this.left + px / this.scale) - 1); }

  zoom(factor, px) {
    const at = this.left + px / this.scale;
    this.scale = Math.min(Math.max(this.scale * factor, 0.5 * this.width / this.total), this.even ? 4e6 : 4e4);
    this.left = at - px / this.scale;
    this.clamp();
  }

  clamp() {
    const margin = 0.4 * this.width / this.scale;
    this.left = Math.min(Math.max(this.left, -margin), this.total + margin - 0.6 * this.width / this.scale);
    if (this.total * this.scale < this.width * 0.9) this.left = -(this.width / this.scale - this.total) / 2;
  }

  // show has a part of the run fill the screen.
  show(from, to) {
    const a = this.x[from], b = Math.max(this.x[to], a + 1e-6);
    const before = Math.min(40, this.width * 0.1), after = Math.min(120, this.width * 0.18); // what is drawn at an event goes on to its right
    this.scale = (this.width - before - after) / (b - a);
    this.left = a - before / this.scale;
  }
}
