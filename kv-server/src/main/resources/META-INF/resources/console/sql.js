// Runs a statement, and shows one call's rows at a time.
import {call} from "./api.js";
import {button, form, html, label, problemLine, report, submit, table} from "./dom.js";
import {number, parts} from "./format.js";

const CELL_CHARACTERS_MAX = 300;

export class SqlPage extends HTMLElement {
  #text = html("textarea", {rows: 5, spellcheck: "false", required: true}, "SELECT key, value FROM default LIMIT 20");
  #start = submit("Run");
  #stop = button("Stop", () => (this.#stop.disabled = true), {disabled: true});
  #problem = problemLine();
  #status = html("p", {class: "muted", role: "status"});
  #result = html("div");
  #origin = html("p", {class: "muted", hidden: true});
  /** The statement that the status, the problem and the result belong to. */
  #statement = null;

  constructor() {
    super();
    const input = form(() => this.#run({statement: this.#text.value, read: 0, changed: 0}),
      label("Statement (Ctrl+Enter runs it)", this.#text), html("div", {class: "row"}, this.#start, this.#stop, this.#status));
    input.onkeydown = event => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) input.requestSubmit();
    };
    this.#text.oninput = () => this.#nameOrigin();
    this.append(html("h1", {}, "SQL"), html("section", {class: "card"}, input, this.#origin, this.#problem, this.#result));
  }

  #nameOrigin() {
    const isEarlier = this.#statement !== null && this.#statement !== this.#text.value;
    this.#origin.hidden = !isEarlier;
    this.#origin.textContent = isEarlier ? `This belongs to the earlier statement: ${this.#statement}` : "";
  }

  async #run(progress) {
    if (this.#start.disabled) return;
    this.#start.disabled = true;
    this.#statement = progress.statement;
    this.#nameOrigin();
    this.#stop.disabled = false;
    for (const part of [this.#result, this.#status, this.#problem]) part.replaceChildren();
    await report(this.#problem, () => this.#untilRows(progress));
    this.#start.disabled = false;
    this.#stop.disabled = true;
  }

  async #untilRows(progress) {
    const began = performance.now();
    let step;
    do {
      const response = await call("POST", "sql", JSON.stringify({statement: progress.statement, cursor: progress.cursor}));
      const json = await response.text();
      step = {...JSON.parse(json), rows: parts(parts(json).rows).map(parts)};
      progress = {...progress, cursor: step.cursor, read: progress.read + step.read, changed: progress.changed + step.changed};
      const outcome = step.columns.length ? `${number(step.rows.length)} shown` : `${number(progress.changed)} changed`;
      this.#status.textContent = `Rows: ${number(progress.read)} read, ${outcome}. ${number(performance.now() - began)} ms.`;
    } while (step.cursor && step.rows.length === 0 && !this.#stop.disabled);
    if (step.cursor) {
      this.#result.append(html("div", {class: "row"}, "The statement is not finished.", button("Continue", () => this.#run(progress))));
    }
    if (step.rows.length) this.#result.append(table("Result", step.columns, step.rows.map(row => row.map(cell))));
  }
}

function cell(json) {
  if (json === "null") return html("span", {class: "muted"}, "NULL");
  const text = json.startsWith('"') ? JSON.parse(json) : json;
  return html("code", {}, text.length > CELL_CHARACTERS_MAX ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text);
}
