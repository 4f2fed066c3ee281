// The statements that were run in this tab, newest first. They may hold data, so they go with the tab, or at logout.
const NAME = "statements";
const KEPT = 20;

/** A browser may refuse storage, or have none left. Statements must run all the same. */
function stored(action) {
  try {
    return action(sessionStorage);
  } catch {
    return null;
  }
}

export const statements = () => stored(storage => JSON.parse(storage.getItem(NAME))) ?? [];
export const forgetStatements = () => stored(storage => storage.removeItem(NAME));
export const remember = statement =>
  stored(storage => storage.setItem(NAME, JSON.stringify([...new Set([statement, ...statements()])].slice(0, KEPT))));
