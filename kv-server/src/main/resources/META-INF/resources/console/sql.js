// Runs a statement, and shows one call's rows at a time.
import {call} from "./api.js";
import {button, form, html, label, problemLine, report, submit, table} from "./dom.js";
import {number} from "./format.js";

const CELL_CHARACTERS_MAX = 300;

export class SqlPage extends HTMLElement {
  #text = html("textarea", {rows: 5, spellcheck: "false", required: true}, "SELECT key, value FROM default LIMIT 20");
  #stop = button("Stop", () => (this.#stop.disabled = true), {disabled: true});
  #problem = problemLine();
  #status = html("p", {class: "muted", role: "status"});
  #result = html("div");
  #isRunning = false;

  constructor() {
    super();
    const input = form(() => this.#run({statement: this.#text.value, read: 0, changed: 0}),
      label("Statement (Ctrl+Enter runs it)", this.#text), html("div", {class: "row"}, submit("Run"), this.#stop, this.#status));
    input.onkeydown = event => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) input.requestSubmit();
    };
    this.append(html("h1", {}, "SQL"), html("section", {class: "card"}, input, this.#problem, this.#result));
  }

  async #run(progress) {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#stop.disabled = false;
    for (const part of [this.#result, this.#status, this.#problem]) part.replaceChildren();
    await report(this.#problem, () => this.#untilRows(progress));
    this.#isRunning = false;
    this.#stop.disabled = true;
  }

  async #untilRows(progress) {
    const began = performance.now();
    let step;
    do {
      const response = await call("POST", "sql", JSON.stringify({statement: progress.statement, cursor: progress.cursor}));
      step = JSON.parse(await response.text(), exactNumbers);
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

/** JavaScript would round integers above 2^53. */
function exactNumbers(_, value, context) {
  return context && Number.isInteger(value) && !Number.isSafeInteger(value) ? JSON.rawJSON(context.source) : value;
}

function cell(value) {
  if (value === null) return html("span", {class: "muted"}, "NULL");
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return html("code", {}, text.length > CELL_CHARACTERS_MAX ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text);
}
