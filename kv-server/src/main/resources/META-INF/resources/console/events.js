// What the nodes have logged about the cluster, newest first.
import {get} from "./api.js";
import {badge, html, label, muted, panel, table, update} from "./dom.js";
import {moment, number, words} from "./format.js";
import {LivePage} from "./live.js";
import {address, nodeLink} from "./place.js";

const SHOWN = 200;
const TONES = {INFO: "muted", WARNING: "warn", ERROR: "bad"};

export class EventsPage extends LivePage {
  #text = html("input", {type: "search", placeholder: "node-1, shard 0, warning", size: 30});
  #content = panel();
  #events = [];

  constructor() {
    super();
    this.#text.oninput = () => {
      history.replaceState(history.state, "", address("events", {text: this.#text.value}));
      this.#show();
    };
    this.append(html("h1", {}, "Events"), muted("Each node keeps its last 200 events until it stops."),
      html("div", {class: "row"}, label("Filter", this.#text)), this.problem, this.#content);
  }

  open(parameters) {
    this.#text.value = parameters.get("text") ?? "";
  }

  async refresh() {
    this.#events = eventsOf((await get("stats?events=true")).nodes);
    this.#show();
  }

  #show() {
    const wanted = this.#text.value.trim().toLowerCase();
    const found = this.#events.filter(({node, severity, text}) => `${node} ${severity} ${text}`.toLowerCase().includes(wanted));
    update(this.#content, eventTable(found.slice(0, SHOWN)),
      muted(found.length > SHOWN && `The newest ${SHOWN} of ${number(found.length)}. The filter finds the others.`));
  }
}

/** The log has name=value, for grep. */
const sentence = line => line
  .replace(/shard[= ]-1\b/g, "meta group").replace(" leader=", " is led by ").replace(/^store=\S+ serves/, "has started, and serves")
  .replace(/^move=\d+/, "$& of").replace(/phase=(\w+)/, (_, phase) => `(${words(phase)})`)
  .replace(/\b(node|peer)=| epoch=\d+$/g, "").replace(/\b(shard|keyspace|move|from|to|disk|store)=/g, "$1 ");

export const eventsOf = statuses => statuses
  .flatMap(({node, events}) => events.map(event => ({...event, node, text: sentence(event.text)})))
  .sort((a, b) => a.at_ms - b.at_ms).reverse();

export function eventTable(events) {
  if (events.length === 0) return muted("No events.");
  return table("Events", ["Time", "Noted by", "Severity", "Event"], events.map(({at_ms, node, severity, text}) =>
    [moment(at_ms), nodeLink(node), badge(TONES[severity], words(severity)), html("p", {}, text)]));
}
