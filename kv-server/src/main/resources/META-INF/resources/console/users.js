// Users, roles and what they grant.
import {get} from "./api.js";
import {card, code, muted, notice, right, table} from "./dom.js";
import {bytes, named, number, words} from "./format.js";
import {AdminPage} from "./live.js";

export class UsersPage extends AdminPage {
  constructor() {
    super("Users");
  }

  async load() {
    const {users, roles} = await get("access");
    return [
      location.protocol === "http:" && notice("Users and roles restrict only nodes that require TLS. This page came without it."),
      card("Users", users.length
        ? table("Users", ["User", "Roles", ...["Passwords", "Requests/s on a node", "Bytes/s on a node"].map(right)], users.map(userRow))
        : muted("There is no user. ", code("kv user set"), " creates one.")),
      card("Roles", roles.length
        ? table("Roles", ["Role", "Permission", "Keyspace", "Keys"], roles.flatMap(roleRows))
        : muted("There is no role. ", code("kv role grant"), " creates one.")),
    ];
  }
}

const userRow = ({name, roles, passwords, operations_per_second: requests, bytes_per_second: volume}) =>
  [name, roles.join(", ") || "none", passwords, requests ? number(requests) : "no limit", volume ? bytes(volume) : "no limit"];

const roleRows = ({name, grants}) =>
  grants.length ? grants.map(grant => [name, words(grant.permission), ...scope(grant)]) : [[name, "none", "–", "–"]];

function scope(grant) {
  if (["OBSERVE", "ADMIN"].includes(grant.permission)) return ["–", "–"];
  const keyspace = grant.keyspace === "*" ? "every keyspace" : grant.keyspace || "default";
  const [start, end] = [named(grant.start, grant.start_base64), named(grant.end, grant.end_base64)];
  if (!end.name) return [keyspace, start.name ? ["from ", code(start.name)] : "all"];
  const isPrefix = end.bytes.with(-1, end.bytes.at(-1) - 1).join() === start.bytes.join();
  return [keyspace, isPrefix ? ["prefix ", code(start.name)] : ["from ", code(start.name || "''"), " to before ", code(end.name)]];
}
