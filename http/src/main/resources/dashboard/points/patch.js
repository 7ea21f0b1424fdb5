// An edit of a payload as conditional updates, as pure functions.
//
// Points have no version that a filter could compare. So an edit writes only the keys that it
// changes, on condition that they still have the values from which it started.
import { isObject } from "../api/json.js";
import { isInt64, quoteKey } from "./filter.js";

/** @typedef {Record<string, unknown>} Payload */

/** The limit unless strict mode has a lower one. */
const MAX_CONDITIONS = 200;

/**
 * Returns whether a path can name a key. Paths have no escapes.
 * @param {string} name
 */
const isAddressable = (name) => /^[^"\\]+$/.test(name);

/**
 * Compares values whose numbers are verbatim, whatever the order of their keys.
 * @param {unknown} a
 * @param {unknown} b
 */
export function isSame(a, b) {
  /** @param {unknown} json */
  const canonical = (json) =>
    JSON.stringify(json, (_, /** @type {unknown} */ value) =>
      isObject(value)
        ? Object.fromEntries(Object.entries(value).sort(([x], [y]) => (x < y ? -1 : 1)))
        : value,
    );
  return canonical(a) === canonical(b);
}

/**
 * Lists conditions that hold while a key has a value, each with the path that it reads.
 * @param {string} key
 * @param {unknown} value undefined if the key is absent
 * @returns {[key: string, condition: object][]}
 */
function conditionsOf(key, value) {
  if (value === undefined) return [[key, { is_empty: { key } }]];
  if (value === null) return [[key, { is_null: { key } }]];
  if (isObject(value))
    return Object.entries(value).flatMap(([name, each]) =>
      isAddressable(name) ? conditionsOf(`${key}.${quoteKey(name)}`, each) : [],
    );
  if (Array.isArray(value))
    return [
      [key, { key, values_count: { gte: value.length, lte: value.length } }],
      ...value
        .filter((each) => typeof each !== "object" || JSON.isRawJSON(each))
        .flatMap((each) => conditionsOf(key, each)),
    ];
  return JSON.isRawJSON(value) && !isInt64(value.rawJSON)
    ? [[key, { key, range: { gte: value, lte: value } }]]
    : [[key, { key, match: { value } }]];
}

/**
 * Returns the operations that turn a point's payload into the edited one, and the filter that
 * matches the point until they have run.
 * @param {Api.CollectionInfo} info
 * @param {Api.Point} point
 * @param {Payload} edited
 */
export function toPatch({ config, payload_schema }, { id, shard_key, payload = {} }, edited) {
  const strict = config.strict_mode_config?.enabled ? config.strict_mode_config : {};
  const old = new Map(Object.entries(payload));
  /** @param {string[]} names */
  const unchanged = (names) => ({
    must: [
      { has_id: [id] },
      ...names
        .filter(isAddressable)
        .flatMap((name) => conditionsOf(quoteKey(name), old.get(name)))
        .filter(
          ([key]) =>
            strict.unindexed_filtering_update !== false || Object.hasOwn(payload_schema, key),
        )
        // An integer index has no other numbers, so it would deny that they are there.
        .filter(([key, each]) => !("range" in each && payload_schema[key]?.data_type === "integer"))
        .map(([, condition]) => condition),
    ].slice(0, Math.min(strict.filter_max_conditions ?? Infinity, MAX_CONDITIONS)),
  });
  const set = Object.entries(edited).filter(([name, value]) => !isSame(value, old.get(name)));
  const removed = [...old.keys()].filter((name) => !Object.hasOwn(edited, name));
  const touched = [...set.map(([name]) => name), ...removed];
  // Setting null would delete the key.
  if (set.some(([, value]) => value === null) || !removed.every(isAddressable)) {
    const filter = unchanged([...new Set([...touched, ...old.keys()])]);
    return { filter, operations: [{ overwrite_payload: { filter, shard_key, payload: edited } }] };
  }
  const filter = unchanged(touched);
  const operations = [
    set.length > 0 && { set_payload: { filter, shard_key, payload: Object.fromEntries(set) } },
    removed.length > 0 && {
      delete_payload: { filter: unchanged(removed), shard_key, keys: removed.map(quoteKey) },
    },
  ];
  return { filter, operations: operations.filter(Boolean) };
}
