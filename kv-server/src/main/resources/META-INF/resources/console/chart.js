// The last hour of traffic, from the timelines that the nodes keep.
import uPlot from "../webjars/uplot/1.6.30/dist/uPlot.esm.js";
import {card, html} from "./dom.js";
import {number} from "./format.js";
import {colour} from "./ring.js";

const HEIGHT = 170;
const SPAN_MS_MIN = 300_000;
const SPAN_MS_MAX = 3_600_000;

const LINEAR = {range: (_, min, max) => [0, max * 1.1 || 1]};
/** A logarithmic scale, so that one long scan does not flatten the latencies of a whole hour. */
const LOGARITHMIC = {distr: 3, range: (_, min, max) => [10 ** Math.floor(Math.log10(min || 1)), 10 ** Math.floor(Math.log10(max || 1) + 1)]};
const powersOfTen = (_, axis, min, max) => Array.from({length: Math.round(Math.log10(max / min)) + 1}, (_, i) => min * 10 ** i);

const cssColour = name => () => getComputedStyle(document.body).getPropertyValue(`--${name}`);

export class TrafficCharts {
  #charts = {
    operations: new Chart("Requests per second", LINEAR),
    errors: new Chart("Errors per second", LINEAR),
    p50: new Chart("Latency p50 in ms", LOGARITHMIC),
    p99: new Chart("Latency p99 in ms", LOGARITHMIC),
  };
  element = html("div", {class: "pair"}, Object.values(this.#charts).map(chart => chart.element));

  show(statuses) {
    const nodes = statuses.filter(node => node.timeline);
    this.element.hidden = nodes.length === 0;
    if (nodes.length === 0) return;
    // The median, so that one wrong clock does not push the other nodes off the chart.
    const {now_ms, step_ms} = nodes.map(node => node.timeline).sort((a, b) => a.now_ms - b.now_ms)[nodes.length >> 1];
    const length = Math.ceil(Math.min(SPAN_MS_MAX, Math.max(SPAN_MS_MIN, ...nodes.map(node => node.uptime_ms))) / step_ms);
    const times = Array.from({length}, (_, i) => (Math.floor(now_ms / step_ms) - length + 1 + i) * step_ms);
    const lines = nodes.map(node => points(node, times));
    for (const [figure, chart] of Object.entries(this.#charts)) {
      chart.show(nodes.map(node => node.node), [times, ...lines.map(line => line.map(point => point[figure] ?? null))]);
    }
  }
}

function points({timeline: {steps, now_ms, step_ms}, uptime_ms}, times) {
  const byTime = new Map(steps.map(step => [step.began_at_ms, step]));
  return times.map(time => {
    const step = byTime.get(time);
    if (!step) return time < now_ms - uptime_ms ? {} : {operations: 0, errors: 0};
    const seconds = Math.max(1, Math.min(step_ms, now_ms - time) / 1000); // the last step is not over
    return {operations: step.operations / seconds, errors: step.errors / seconds, p50: step.p50_us / 1000, p99: step.p99_us / 1000};
  });
}

/** The points that no line reaches. */
function lonely({data}, series) {
  const values = data[series];
  const found = [];
  for (let i = 0; i < values.length; i++) {
    if (values[i] !== null && (i === 0 || values[i - 1] === null) && (i === values.length - 1 || values[i + 1] === null)) found.push(i);
  }
  return found;
}

class Chart {
  #area = html("div");
  #names = [];
  #plot;
  #scale;

  constructor(title, scale) {
    this.#scale = scale;
    this.element = card(title, this.#area);
    new ResizeObserver(() => this.#plot?.setSize(this.#size())).observe(this.#area);
    matchMedia("(prefers-color-scheme: dark)").onchange = () => this.#plot?.redraw();
  }

  show(names, data) {
    if (names.join() !== this.#names.join()) this.#create(names);
    this.#plot.setData(data);
    const highest = Math.max(0, ...data.slice(1).map(values => Math.max(...values)));
    Object.assign(this.#area, {role: "img", ariaLabel: `A line for each node. The highest value is ${number(highest, 2)}.`});
  }

  #size() {
    return {width: Math.max(200, this.#area.clientWidth), height: HEIGHT};
  }

  #create(names) {
    const axis = {stroke: cssColour("muted"), grid: {stroke: cssColour("line"), width: 1}, ticks: {show: false}};
    const marks = this.#scale === LOGARITHMIC && {splits: powersOfTen, filter: (_, all) => all};
    const line = (label, i) => ({
      label, stroke: cssColour(colour(i)), width: 2, value: (_, value) => (value === null ? "" : number(value, 2)),
      points: {show: false, filter: lonely, size: 5, fill: cssColour(colour(i))},
    });
    this.#names = names;
    this.#plot?.destroy();
    this.#plot = new uPlot({
      ...this.#size(),
      ms: 1,
      scales: {y: this.#scale},
      axes: [
        {...axis, size: 30, space: 60, incrs: [1, 2, 5, 10, 30].map(minutes => minutes * 60_000), values: "{HH}:{mm}"},
        {...axis, ...marks, size: 56, values: (_, ticks) => ticks.map(tick => number(tick, 2))},
      ],
      cursor: {y: false, drag: {x: false}},
      series: [{}, ...names.map(line)],
    }, [], this.#area);
  }
}
