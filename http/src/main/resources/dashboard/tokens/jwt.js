// The claims and the signature of an access token, as pure functions.
import { hmacSha256 } from "./hmac.js";

/** The levels that can be bound to shard keys, each with its code for a tenant. */
const TENANT_LEVELS = new Map([
  ["r", "kr"],
  ["prw", "krw"],
]);

/** @param {string} text */
const utf8 = (text) => [...new TextEncoder().encode(text)];

/** @param {number[]} bytes */
const base64Url = (bytes) =>
  btoa(bytes.map((byte) => String.fromCharCode(byte)).join(""))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");

/**
 * @param {object} claims
 * @param {string} key a full-access key
 */
export function sign(claims, key) {
  const content = [{ alg: "HS256", typ: "JWT" }, claims]
    .map((part) => base64Url(utf8(JSON.stringify(part))))
    .join(".");
  return `${content}.${base64Url(hmacSha256(utf8(key), utf8(content)))}`;
}

/**
 * Returns whether a credential has the form of a token. `eyJ` is the start of a JSON object.
 * @param {string} credential
 */
export const isToken = (credential) => /^eyJ[\w-]*\.[\w-]+\.[\w-]+$/.test(credential);

/**
 * Reads an unsigned 64-bit integer as a number, unless it is quoted, and all else as text.
 * @param {string} text
 */
const shardKey = (text) =>
  /^(0|[1-9]\d*)$/.test(text) && BigInt(text) < 2n ** 64n
    ? JSON.rawJSON(text)
    : text.replace(/^"(.+)"$/, "$1");

/**
 * Returns the `access` claim for some collections. Throws if the server would reject it.
 * @param {{collection: string, level: string, tenant: string}[]} rows
 * @returns {Api.Grant[]}
 */
export function toGrants(rows) {
  return rows.map(({ collection, level, tenant }, index) => {
    if (rows.findIndex((row) => row.collection === collection) < index)
      throw new Error(`“${collection}” is named twice.`);
    if (!tenant) return { collection, access: level };
    const access = TENANT_LEVELS.get(level);
    if (!access) throw new Error("A tenant can only read and write points.");
    return { collection, access, shard_keys: [shardKey(tenant)] };
  });
}
