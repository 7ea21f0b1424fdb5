// The search box's language, as pure functions.
import { isObject, parseObject } from "../api/json.js";

/** A word or quoted text, optionally after a field and an operator. A URL is a word. */
const TERM = /(?:([^\s:<>"]+)(:(?!\/\/)|[<>]=?))?(?:"([^"]*)"|(\S+))/g;
/** Quoted text or a URL, or else a condition whose operator is `=` or has spaces around it. */
const LOOSE_TERM = /"[^"]*"|\S+:\/\/\S*|(?<!\S)([\p{L}_][^\s:<>="]*)\s*(:|[<>]=?|==?)\s*(?=\S)/gu;
const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i;
const DATE = /^\d{4}-\d\d-\d\d/;
const INTEGER = /^(0|-?[1-9]\d*)$/;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;
/** @type {Record<string, string>} */
const BOUNDS = { "<": "lt", "<=": "lte", ">": "gt", ">=": "gte" };
const MAX_FIELDS = 50;

/**
 * @param {string} text
 * @returns {Api.Id}
 */
export const parseId = (text) =>
  INTEGER.test(text) && !UUID.test(text) ? JSON.rawJSON(text) : text;

/**
 * Returns whether a text is an integer that `match` accepts.
 * @param {string} text
 */
export const isInt64 = (text) =>
  INTEGER.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);

/** @param {string} text */
const isId = (text) =>
  UUID.test(text) || (INTEGER.test(text) && BigInt.asUintN(64, BigInt(text)) === BigInt(text));

/**
 * Spells a payload key as a step of a path.
 * @param {string} name
 */
export const quoteKey = (name) => (/^[\w-]+$/.test(name) ? name : `"${name}"`);

/**
 * Lists the scalar values of a payload, each with its key as a filter spells it.
 * @param {unknown} value
 * @returns {[key: string, value: unknown][]}
 */
export function leaves(value, key = "") {
  if (Array.isArray(value))
    return value.flatMap((each) => leaves(each, isObject(each) ? `${key}[]` : key));
  if (!isObject(value)) return [[key, value]];
  return Object.entries(value)
    .filter(([name]) => /^[^"\\]+$/.test(name)) // Filter keys have no escapes.
    .flatMap(([name, each]) => leaves(each, (key && `${key}.`) + quoteKey(name)));
}

/**
 * Lists the keys under which the points have an accepted value.
 * @param {Api.Point[]} points
 * @param {(value: unknown) => boolean} accept
 */
export function fieldsOf(points, accept) {
  const keys = points
    .flatMap((point) => leaves(point.payload ?? {}))
    .flatMap(([key, value]) => (accept(value) ? key : []));
  return [...new Set(keys)].slice(0, MAX_FIELDS);
}

/**
 * Matches the text as the type of the field's index, or else as each type that it can spell.
 * @param {string} key
 * @param {string} text
 * @param {string} indexType
 */
function equals(key, text, indexType = "") {
  /** @type {Record<string, object>} */
  const byType = { keyword: { key, match: { value: text } } };
  if (text === "true" || text === "false") byType.bool = { key, match: { value: text === "true" } };
  if (isInt64(text)) byType.integer = { key, match: { value: JSON.rawJSON(text) } };
  if (NUMBER.test(text) && Math.abs(+text) <= Number.MAX_SAFE_INTEGER) {
    byType.float = { key, range: { gte: +text, lte: +text } };
  }
  return byType[indexType] ?? { should: Object.values(byType) };
}

/**
 * Rewrites conditions such as `price < 12` or `price=20` as terms.
 * @param {string} search
 */
export const respell = (search) =>
  search.startsWith("{")
    ? search
    : search.replace(LOOSE_TERM, (term, /** @type {string | undefined} */ key, operator) =>
        key ? key + String(operator).replace(/^=+/, ":") : term,
      );

/**
 * Separates the words of a search from its conditions. Quoted text belongs to both.
 * @param {string} search
 */
export function splitWords(search) {
  if (search.startsWith("{")) return { words: "", conditions: search };
  const terms = [...search.matchAll(TERM)].map(([term, key, , quoted, bare = ""]) =>
    key || bare.startsWith("#")
      ? { word: "", condition: term }
      : { word: quoted ?? bare, condition: quoted ? term : "" },
  );
  return {
    words: terms.flatMap(({ word }) => word || []).join(" "),
    conditions: terms.flatMap(({ condition }) => condition || []).join(" "),
  };
}

/**
 * Turns a search into a filter in which all terms must match. Throws if it has a mistake.
 * @param {string} search
 * @param {string[]} textFields the keys in which bare words are searched
 * @param {Api.CollectionInfo["payload_schema"]} indexes
 * @returns {object | undefined}
 */
export function toFilter(search, textFields, indexes) {
  if (search.startsWith("{")) return parseObject(search);
  const must = [...search.matchAll(TERM)].map(([, key, operator = "", quoted, bare = ""]) => {
    const text = quoted ?? bare;
    const bound = BOUNDS[operator];
    if (bound && !NUMBER.test(text) && !DATE.test(text))
      throw new Error(`After “${key}${operator}”, write a number or a date such as 2026-01-31.`);
    if (bound) return { key, range: { [bound]: NUMBER.test(text) ? JSON.rawJSON(text) : text } };
    if (key) return equals(key, text, indexes[key]?.data_type);
    if (bare.startsWith("#") && !isId(bare.slice(1)))
      throw new Error(
        `An id is a number from 0 or a UUID. To find the text, write "${bare}" in quotes.`,
      );
    if (bare.startsWith("#")) return { has_id: [parseId(bare.slice(1))] };
    // An empty `should` would match every point.
    if (textFields.length === 0) return { has_id: [] };
    return { should: textFields.map((field) => ({ key: field, match: { text } })) };
  });
  return must.length > 0 ? { must } : undefined;
}
