// Runs a statement, and shows one call's rows at a time.
import {call} from "./api.js";
import {button, card, form, html, label, muted, notice, panel, problemLine, report, submit} from "./dom.js";
import {counted, number, parts} from "./format.js";
import {remember, statements} from "./history.js";
import {address} from "./place.js";
import {csvLines, downloadCsv, resultTable} from "./result.js";

export class SqlPage extends HTMLElement {
  #text = html("textarea", {rows: 5, spellcheck: "false", required: true}, "SELECT key, value FROM default LIMIT 20");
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

  /** A link only fills in its statement: anybody may have written it. */
  open(parameters) {
    const statement = parameters.get("statement");
    if (statement && statement !== this.#statement) this.#type(statement);
  }

  #type(statement) {
    this.#text.value = statement;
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
      this.#statement = statement;
      this.#nameOrigin();
      remember(statement);
      this.#showHistory();
      history.replaceState(null, "", address("sql", {statement}));
      return this.#untilRows({statement, read: 0, changed: 0, found: 0, notices: [], csv: []});
    });
  }

  async #untilRows(progress) {
    for (const part of [this.#result, this.#status]) part.replaceChildren();
    const began = performance.now();
    do {
      progress = await advance(progress);
      const outcome = progress.columns.length ? `${number(progress.rows.length)} shown` : `${number(progress.changed)} changed`;
      this.#status.textContent = `Rows: ${number(progress.read)} read, ${outcome}. ${number(performance.now() - began)} ms.`;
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
      button("Export CSV", () => this.#run(() => this.#export(progress))), html("label", {class: "check"}, this.#allDigits, "All digits")));
  }

  /** All rows, also those before and after the ones that are shown. */
  async #export(progress) {
    while (progress.cursor) {
      if (this.#stop.disabled) throw new Error("The export was stopped. No file was saved.");
      this.#status.textContent = `${counted(progress.found, "row")} fetched.`;
      progress = await advance(progress);
    }
    downloadCsv(progress.columns, progress.csv);
    this.#status.textContent = `${counted(progress.found, "row")} exported.`;
  }
}

/** Makes the next call of a statement. `rows` are those of this call; the rest adds up. */
async function advance({statement, cursor, read, changed, found, notices, csv}) {
  const json = await (await call("POST", "sql", JSON.stringify({statement, cursor}))).text();
  const step = JSON.parse(json);
  const rows = parts(parts(json).rows).map(parts);
  return {
    statement, rows, columns: step.columns, cursor: step.cursor,
    read: read + step.read, changed: changed + step.changed, found: found + rows.length,
    notices: [...new Set([...notices, ...(step.notices ?? [])])], csv: [...csv, csvLines(rows)],
  };
}
