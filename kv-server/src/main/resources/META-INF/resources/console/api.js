// Calls the HTTP API. Credentials stay in this module, and are never stored.
const TIMEOUT_MS = 15_000;
const CLUSTER_HEADER = "Ringhold-Cluster-Id";
// A proxy answers with these statuses before it passes a request on. They map to nginx's setting for the limit.
const PROXY_LIMITS = {413: "client_max_body_size 8m", 414: "large_client_header_buffers 4 64k"};
let credentials = {};
// The page stays with the cluster that has answered first, because it shows that cluster's keys and versions.
let clusterId = null;

export const utf8 = text => new TextEncoder().encode(text);

/** Lets a node check the credentials, and returns the user whom they belong to. */
export async function logIn(user, secret) {
  const basic = () => btoa(String.fromCharCode(...utf8(`${user}:${secret}`)));
  credentials = {Authorization: user ? `Basic ${basic()}` : `Bearer ${encodeURI(secret)}`};
  // This request is answered even without a majority. A node refuses a permission only after it has accepted the login.
  await call("GET", "health").catch(error => {
    if (error.reason !== "PERMISSION_DENIED") throw error.cause ?? error;
  });
  return user || tokenUser(secret);
}

function tokenUser(token) {
  const {iss, sub} = JSON.parse(atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
  return JSON.stringify([iss, sub]);
}

export function logOut() {
  credentials = {};
}

/** A path with parameters, which are texts or bytes. Empty ones are left out. */
export function url(path, parameters) {
  const escape = value =>
    typeof value === "string"
      ? encodeURIComponent(value)
      : Array.from(value, byte => "%" + byte.toString(16).padStart(2, "0")).join("");
  const given = Object.entries(parameters).filter(([, value]) => value?.length);
  return `${path}?${given.map(([name, value]) => `${name}=${escape(value)}`).join("&")}`;
}

/** Throws an Error for people. If the node has answered, the error has its `reason`. */
export async function call(method, path, body, headers) {
  const sender = credentials;
  const cluster = clusterId && {[CLUSTER_HEADER]: clusterId};
  const request = {method, body, headers: {...credentials, ...cluster, ...headers}, signal: AbortSignal.timeout(TIMEOUT_MS)};
  const response = await fetch(`api/v1/${path}`, request).catch(() => null);
  const outcome = method === "GET" ? "This page may be out of date." : "A change may have been applied: check before you retry.";
  // Work of several requests ends here, or it would go on in the name of the next user.
  if (sender !== credentials) throw new Error(`Your login has ended during the request. ${outcome}`);
  clusterId ??= response?.headers.get(CLUSTER_HEADER);
  if (response?.ok || response?.status === 300) return response; // 300: a key with siblings
  const problem = await response?.json().catch(() => null);
  if (!problem?.reason && PROXY_LIMITS[response?.status]) {
    throw new Error(`The proxy at ${location.host} refused the request as too large, and nothing was changed. In nginx, set ${PROXY_LIMITS[response.status]}.`);
  }
  if (!problem?.reason) throw new Error(`The node at ${location.host} does not answer. ${outcome}`);
  if (problem.reason === "WRONG_CLUSTER") {
    problem.detail = `${location.host} leads to another cluster now, where nothing was changed. Reload the page to work with that cluster.`;
  }
  if (response.status === 401) {
    dispatchEvent(new CustomEvent("unauthenticated", {detail: problem.detail}));
    // A page shows this error after the next login, when the node's own words are no longer true.
    throw new Error("The last request needed a login, and changed nothing. Try again.", {cause: new Error(problem.detail)});
  }
  throw Object.assign(new Error(problem.detail), {reason: problem.reason});
}

export const get = async path => (await call("GET", path)).json();
