import uPlot from "../webjars/uplot/1.6.30/dist/uPlot.esm.js";
import {card, html} from "./dom.js";
import {number} from "./format.js";
import {colour} from "./ring.js";

const HEIGHT = 190;
const POINTS_MAX = 150;
const SECONDS_MAX = 300;

const cssColour = name => () => getComputedStyle(document.body).getPropertyValue(`--${name}`);

/** Lines over the last five minutes. */
export class Chart {
  #area = html("div");
  #points = [];
  #names = [];
  #plot;

  constructor(title) {
    this.element = card(title, this.#area);
    new ResizeObserver(() => this.#plot?.setSize(this.#size())).observe(this.#area);
    matchMedia("(prefers-color-scheme: dark)").onchange = () => this.#plot?.redraw();
  }

  /** @param values a Map from the name of each line to its value now */
  add(values) {
    const now = Date.now() / 1000;
    this.#points = [...this.#points, {at: now, values}].filter(({at}) => now - at < SECONDS_MAX).slice(-POINTS_MAX);
    const names = [...new Set(this.#points.flatMap(point => [...point.values.keys()]))].sort();
    if (!this.#plot || names.join() !== this.#names.join()) this.#create(names);
    const line = name => this.#points.map(point => point.values.get(name) ?? null);
    this.#plot.setData([this.#points.map(({at}) => at), ...names.map(line)]);
  }

  #size() {
    return {width: Math.max(200, this.#area.clientWidth), height: HEIGHT};
  }

  #create(names) {
    const axis = {stroke: cssColour("muted"), grid: {stroke: cssColour("line"), width: 1}, ticks: {show: false}};
    this.#names = names;
    this.#plot?.destroy();
    this.#plot = new uPlot({
      ...this.#size(),
      scales: {x: {range: (_, min, max) => [Math.min(min, max - 30), max]}, y: {range: (_, min, max) => [0, max * 1.1 || 1]}},
      axes: [{...axis, size: 30, space: 90, values: "{HH}:{mm}:{ss}"}, {...axis, values: (_, ticks) => ticks.map(tick => number(tick, 2))}],
      legend: {live: false},
      cursor: {show: false},
      series: [{}, ...names.map((label, i) => ({label, stroke: cssColour(colour(i)), width: 2, points: {show: false}}))],
    }, [], this.#area);
  }
}
