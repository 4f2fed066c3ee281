import {problemLine, report} from "./dom.js";

const PERIOD_MS = 2000;

/** A page that calls its `refresh` again and again while it is visible. */
export class LivePage extends HTMLElement {
  problem = problemLine();
  #isPolling = false;

  async connectedCallback() {
    if (this.#isPolling) return;
    this.#isPolling = true;
    let isDenied = false; // each further attempt would add a line to the audit log
    while (this.isConnected && !isDenied) {
      if (!document.hidden) {
        await report(this.problem, () => this.refresh().catch(error => {
          isDenied = error.reason === "PERMISSION_DENIED";
          throw error;
        }));
      }
      await new Promise(resolve => setTimeout(resolve, PERIOD_MS));
    }
    this.#isPolling = false;
  }
}
