import {button, html, problemLine, report} from "./dom.js";

const PERIOD_MS = 2000;

const loadingSign = () => html("p", {class: "muted", role: "status"}, "Loading…");

/** A page that calls its `refresh` again and again while it is visible. */
export class LivePage extends HTMLElement {
  problem = problemLine();
  #isPolling = false;
  #endPause;
  #loading;

  async connectedCallback() {
    this.#endPause?.();
    if (this.#isPolling) return;
    this.#isPolling = true;
    if (!this.#loading) this.problem.after((this.#loading = loadingSign()));
    let isDenied = false; // each further attempt would add a line to the audit log
    while (this.isConnected && !isDenied) {
      if (!document.hidden) {
        await report(this.problem, () => this.refresh().catch(error => {
          isDenied = error.reason === "PERMISSION_DENIED";
          throw error;
        }));
        this.#loading.remove();
      }
      await new Promise(resolve => setTimeout((this.#endPause = resolve), PERIOD_MS));
    }
    this.#isPolling = false;
  }
}

/** A page that shows what its `load` returns. It does not poll, because each call of an administrator is audited. */
export class AdminPage extends HTMLElement {
  #problem = problemLine();
  #content = html("div");

  constructor(title) {
    super();
    this.append(html("div", {class: "title"}, html("h1", {}, title), button("Refresh", () => this.open())), this.#problem, this.#content);
  }

  async open() {
    const loading = loadingSign();
    this.#content.replaceChildren(loading);
    await report(this.#problem, async () => this.#content.replaceChildren(html("div", {}, await this.load())));
    loading.remove();
  }
}
