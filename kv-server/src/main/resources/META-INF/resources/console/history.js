// Who has logged in to this tab last, and the statements that this user has run, newest first.
// Statements may hold data, so they go with the tab, at logout, and when another user logs in.
const NAME = "tab";
const KEPT = 20;

/** A browser may refuse storage, or have none left. The console must work all the same. */
function stored(action) {
  try {
    return action(sessionStorage);
  } catch {
    return null;
  }
}

let tab = stored(storage => JSON.parse(storage.getItem(NAME))) ?? {user: null, statements: []};

function change(members) {
  tab = {...tab, ...members};
  stored(storage => storage.setItem(NAME, JSON.stringify(tab)));
}

/** Null until somebody logs in. */
export const tabUser = () => tab.user;
export const setTabUser = user => change({user});
export const statements = () => tab.statements;
export const remember = statement => change({statements: [...new Set([statement, ...tab.statements])].slice(0, KEPT)});

export function forgetTab() {
  tab = {user: null, statements: []};
  stored(storage => storage.clear());
}
