// The form that makes a token. It signs in the browser, with the key of the sign-in.
import { checked, getCredential, send } from "../api/client.js";
import { div, h, useRef, useState } from "../ui/dom.js";
import { form, input, select, submitButton, suggestions } from "../ui/fields.js";
import { asError } from "../ui/resource.js";
import { button, card, notice, segmented } from "../ui/widgets.js";
import { sign, toGrants } from "./jwt.js";
/** @import { Choice, Values } from "../ui/fields.js" */

/** @typedef {{token: string, claims: {exp?: number}, warnings: string[]}} Issued */

const HOUR_SEC = 3600;
const DAY_SEC = 24 * HOUR_SEC;
/** By the value of the `access` claim, which is a list for some collections. */
const SCOPES = { "": "Some collections", r: "Read all", m: "Manage all" };
/** @type {Choice[]} */
const LEVELS = [
  ["r", "Read"],
  ["prw", "Write points"],
  ["rw", "Manage"],
];
/** @type {Choice[]} */
const LIFETIMES = [
  [`${HOUR_SEC}`, "In 1 hour"],
  [`${DAY_SEC}`, "In 1 day"],
  [`${30 * DAY_SEC}`, "In 30 days"],
  [`${365 * DAY_SEC}`, "In 1 year"],
  ["", "Never"],
];

/**
 * @param {{overview: Api.Overview, show: (issued: Issued | null) => void}} props `show` gets null
 *   when the form no longer describes the last token
 */
export function TokenForm({ overview, show }) {
  const [scope, setScope] = useState("");
  const [rowIds, setRowIds] = useState([0]);
  const [error, setError] = useState("");
  const edits = useRef(0);
  const edited = () => {
    edits.current++;
    setError("");
    show(null);
  };
  /** @param {number[]} ids */
  const setRows = (ids) => {
    edited();
    setRowIds(ids);
  };
  /** @param {Values} value */
  const submit = async (value) => {
    edited();
    const submitted = edits.current;
    try {
      const issued = await issue(overview, scope, rowIds, value);
      if (edits.current === submitted) show(issued);
    } catch (thrown) {
      setError(asError(thrown).message);
    }
  };
  const rows = rowIds.map((id) =>
    grantRow(id, rowIds.length > 1 && (() => setRows(rowIds.filter((other) => other !== id)))),
  );
  const names = overview.collections.flatMap(({ name, aliases }) => [name, ...aliases]);
  return card(
    "New token",
    segmented("Scope", SCOPES, scope, (next) => {
      edited();
      setScope(next);
    }),
    h(
      "div",
      { onInput: edited },
      form(
        "stack",
        submit,
        !scope && [
          div("stack", rows),
          div(
            "row",
            button("Add a collection", () => setRows([...rowIds, Math.max(...rowIds) + 1])),
          ),
          suggestions("collection-names", names),
        ],
        div(
          "pair",
          select("Expires", "lifetime", LIFETIMES, "Until then, only a new API key revokes it."),
          input("Subject", "subject", { required: false }, "An optional name for the audit log."),
        ),
        error && notice("bad", error),
        div("row end", submitButton("Make token")),
      ),
    ),
  );
}

/**
 * @param {number} id
 * @param {false | (() => void)} remove
 */
const grantRow = (id, remove) =>
  h(
    "div",
    { key: id, class: "row bottom grant" },
    input("Collection or alias", `collection-${id}`, { list: "collection-names" }),
    select("Rights", `level-${id}`, LEVELS),
    input("Tenant (shard key)", `tenant-${id}`, { required: false, placeholder: "All tenants" }),
    remove && button("Remove", remove),
  );

/**
 * Signs the token that the form describes, and returns it once the server has accepted it.
 * @param {Api.Overview} overview
 * @param {string} scope
 * @param {number[]} rowIds
 * @param {Values} value
 * @returns {Promise<Issued>}
 */
async function issue(overview, scope, rowIds, value) {
  const rows = rowIds.map((id) => ({
    collection: value(`collection-${id}`),
    level: value(`level-${id}`),
    tenant: value(`tenant-${id}`),
  }));
  const grants = scope ? [] : toGrants(rows);
  const lifetimeSec = Number(value("lifetime"));
  const claims = {
    access: scope || grants,
    exp: lifetimeSec ? Math.floor(Date.now() / 1000) + lifetimeSec : undefined,
    sub: value("subject") || undefined,
  };
  const token = sign(claims, getCredential());
  const response = await send("GET", "/access", undefined, undefined, { "api-key": token });
  await checked(response).catch((thrown) => {
    throw new Error(`The server rejects the token: ${asError(thrown).message}`);
  });
  return { token, claims, warnings: grants.flatMap((grant) => unknownNames(overview, grant)) };
}

/**
 * A token may name what is created later, so an unknown name gets only a warning.
 * @param {Api.Overview} overview
 * @param {Api.Grant} grant
 */
function unknownNames({ collections }, { collection, shard_keys = [] }) {
  const found = collections.find(({ name, aliases }) => [name, ...aliases].includes(collection));
  if (!found) return [`There is no collection or alias “${collection}” yet.`];
  if (shard_keys.length > 0 && found.shards.some((shard) => shard.shard_key == null))
    return [`“${collection}” has no custom sharding, so a tenant cannot reach its points.`];
  const existing = found.shards.map((shard) => JSON.stringify(shard.shard_key));
  return shard_keys
    .map((key) => JSON.stringify(key))
    .filter((key) => !existing.includes(key))
    .map((key) => `“${collection}” has no shard key ${key} yet.`);
}
