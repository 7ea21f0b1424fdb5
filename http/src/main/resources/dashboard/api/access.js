// What the credential allows. The server enforces it; views use it to hide what would fail.
import { names } from "../ui/format.js";
import { request } from "./client.js";
import { asText } from "./json.js";

/** @type {Api.Access} */
let access = { auth_required: true, global: null, collections: {} };

/** @param {AbortSignal} signal */
export async function loadAccess(signal) {
  access = await request("GET", "/access", undefined, signal);
  return access;
}

/**
 * @param {string} collection
 * @param {string[]} levels
 */
const has = (collection, ...levels) => levels.includes(access.collections[collection] ?? "");

export const can = {
  signOut: () => access.auth_required,
  manage: () => access.global === "m",
  readAll: () => access.global != null,
  /**
   * Whether all shard keys can be read.
   * @param {string} collection
   */
  readCollection: (collection) => can.readAll() || has(collection, "r", "prw", "rw"),
  /**
   * Whether snapshots can be listed.
   * @param {string} collection
   */
  inspect: (collection) => can.readAll() || has(collection, "r", "rw"),
  /** @param {string} collection */
  changePoints: (collection) => can.manage() || has(collection, "prw", "rw", "krw"),
  /**
   * Whether payload indexes and snapshots can be changed.
   * @param {string} collection
   */
  changeCollection: (collection) => can.manage() || has(collection, "rw"),
};

/**
 * Returns the shard keys to which a tenant's token is bound.
 * @param {string} collection
 */
export const ownShardKeys = (collection) =>
  Object.entries(access.shard_keys ?? {}).flatMap(([name, keys]) =>
    name === collection ? keys : [],
  );

export function describeAccess() {
  if (!access.auth_required) return "No API key is set";
  if (can.manage()) return "Full access";
  if (can.readAll()) return "Read-only access";
  const keys = new Set(
    Object.values(access.shard_keys ?? {})
      .flat()
      .map(asText),
  );
  return keys.size > 0 ? `Tenant access: ${names([...keys], 3)}` : "Access to some collections";
}
