// Runs a statement, and shows one call's rows at a time.
import {call} from "./api.js";
import {button, card, form, html, label, muted, notice, panel, problemLine, report, submit} from "./dom.js";
import {counted, number, parts} from "./format.js";
import {remember, statements} from "./history.js";
import {address, link} from "./place.js";
import {csvLines, downloadCsv, resultTable} from "./result.js";

/** How often a statement begins again if its snapshot ends. */
const RESTARTS_MAX = 3;

export class SqlPage extends HTMLElement {
  #text = html("textarea", {rows: 5, spellcheck: "false", required: true}, statements()[0] ?? "SELECT key, value FROM default LIMIT 20");
  #start = submit("Run");
  #stop = button("Stop", () => (this.#stop.disabled = true), {disabled: true});
  #problem = problemLine();
  #status = html("p", {class: "muted", role: "status"});
  #result = html("div");
  #allDigits = html("input", {type: "checkbox"});
  #history = html("div", {class: "history"});
  #origin = html("p", {class: "muted", hidden: true});
  /** The statement that the status, the problem and the result belong to. */
  #statement = null;
  /** The text that was last filled in or run. Whatever differs from it is the user's draft. */
  #filled = this.#text.value;
  /** The statement in the address. */
  #linked = null;

  constructor() {
    super();
    const input = form(() => this.#begin(this.#text.value),
      label("Statement (Ctrl+Enter runs it)", this.#text), html("div", {class: "row"}, this.#start, this.#stop, this.#status));
    input.onkeydown = event => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) input.requestSubmit();
    };
    this.#text.oninput = () => this.#nameOrigin();
    this.append(html("h1", {}, "SQL"), panel(input, this.#origin, this.#problem, this.#result), card("History", this.#history));
    this.#showHistory();
  }

  get hasEdits() {
    return this.#text.value !== this.#filled && this.#text.value.trim() !== "";
  }

  /** A link only fills in its statement: anybody may have written it. */
  open(parameters) {
    const statement = parameters.get("statement");
    if (statement && statement !== this.#linked) this.#type(statement);
    this.#linked = statement;
  }

  #type(statement) {
    if (this.hasEdits && !confirm("Discard the statement that you have typed, but not run?")) return;
    this.#text.value = statement;
    this.#filled = this.#text.value;
    this.#text.focus();
    this.#nameOrigin();
  }

  #showHistory() {
    const earlier = statements().map(statement => button(statement, () => this.#type(statement)));
    this.#history.replaceChildren(...(earlier.length ? earlier : [muted("What you run in this tab is listed here.")]));
  }

  #nameOrigin() {
    const isEarlier = this.#statement !== null && this.#statement !== this.#text.value;
    this.#origin.hidden = !isEarlier;
    this.#origin.textContent = isEarlier ? `This belongs to the earlier statement: ${this.#statement}` : "";
  }

  /** One thing at a time. */
  async #run(action) {
    if (this.#start.disabled) return;
    this.#start.disabled = true;
    this.#stop.disabled = false;
    this.#problem.replaceChildren();
    await report(this.#problem, action);
    this.#start.disabled = false;
    this.#stop.disabled = true;
  }

  #begin(statement) {
    this.#run(() => {
      this.#statement = this.#filled = statement;
      this.#nameOrigin();
      remember(statement);
      this.#showHistory();
      // A statement may hold data, so it stays out of the browser's history.
      history.replaceState(history.state, "", address("sql"));
      this.#linked = null;
      return this.#untilRows(beginning({statement}));
    });
  }

  async #untilRows(progress) {
    for (const part of [this.#result, this.#status]) part.replaceChildren();
    const began = performance.now();
    do {
      // Rows that were shown cannot be taken back, so only a statement without any begins again by itself.
      progress = await (progress.found ? advance(progress) : advanceOrRestart(progress)).catch(error => {
        if (progress.changed === 0) throw error;
        throw new Error(`The statement has changed ${counted(progress.changed, "row")}, which stay changed. Its next step failed: ${error.message}`);
      });
      this.#status.textContent = `Rows: ${number(progress.read)} read, ${outcome(progress)}. ${number(performance.now() - began)} ms.`;
    } while (progress.cursor && progress.rows.length === 0 && !this.#stop.disabled);
    this.#show(progress);
  }

  #show(progress) {
    this.#result.append(...progress.notices.map(notice));
    if (progress.cursor) {
      this.#result.append(html("div", {class: "row"},
        html("p", {}, "The statement is not finished."), button("Continue", () => this.#run(() => this.#untilRows(progress)))));
    }
    if (progress.found === 0) return;
    const rows = html("div", {class: "result"});
    this.#allDigits.onchange = () => rows.replaceChildren(resultTable(progress.columns, progress.rows, this.#allDigits.checked));
    this.#allDigits.onchange();
    this.#result.append(rows, html("div", {class: "row"},
      button("Export CSV", () => this.#run(() => this.#export(progress.statement))),
      html("label", {class: "check"}, this.#allDigits, "All digits"), link("Link to this statement", "sql", {statement: progress.statement})));
  }

  async #export(statement) {
    const {columns, csv, found} = await this.#allRows(statement).catch(error => {
      this.#status.textContent = "No file was saved.";
      throw error;
    });
    downloadCsv(columns, csv);
    this.#status.textContent = `${counted(found, "row")} exported.`;
  }

  /** Runs the statement again, so that all rows come from one snapshot. A node refuses that for a statement that writes. */
  async #allRows(statement) {
    let progress = await advanceOrRestart(beginning({statement, snapshot: true})).catch(error => {
      if (error.reason !== "WRONG_MODE") throw error;
      return advance(beginning({statement})); // an AVAILABLE keyspace has no snapshots
    });
    while (progress.cursor) {
      if (this.#stop.disabled) throw new Error("The export was stopped.");
      this.#status.textContent = `${counted(progress.found, "row")} fetched.`;
      progress = await advanceOrRestart(progress);
    }
    return progress;
  }
}

function outcome({columns, rows, found, changed}) {
  if (columns.length === 0) return `${number(changed)} changed`;
  return `${number(rows.length)} shown${found > rows.length ? ` after ${number(found - rows.length)} earlier ones` : ""}`;
}

const beginning = ({statement, snapshot, restarts = 0}) =>
  ({statement, snapshot, restarts, read: 0, changed: 0, found: 0, notices: [], csv: []});

/** Makes the next call of a statement. `rows` are those of this call; the rest adds up. */
async function advance(progress) {
  const {statement, snapshot, cursor, read, changed, found, notices, csv} = progress;
  const body = JSON.stringify({statement, snapshot, cursor, steps: true});
  const json = await (await call("POST", "sql", body, {"Content-Type": "application/json"})).text();
  const step = JSON.parse(json);
  const rows = parts(parts(json).rows).map(parts);
  return {
    ...progress, rows, columns: step.columns, cursor: step.cursor,
    read: read + step.read, changed: changed + step.changed, found: found + rows.length,
    notices: [...new Set([...notices, ...(step.notices ?? [])])], csv: [...csv, csvLines(rows)],
  };
}

const advanceOrRestart = progress => advance(progress).catch(error => {
  if (error.reason !== "SNAPSHOT_ENDED" || progress.restarts === RESTARTS_MAX) throw error;
  return advanceOrRestart(beginning({...progress, restarts: progress.restarts + 1}));
});
