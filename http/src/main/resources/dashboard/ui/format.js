// Numbers, sizes and times as people read them.

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const ROUNDED = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/** @param {number} value */
export const count = (value) => WHOLE.format(value);

/** @param {number | null | undefined} value */
export const rounded = (value, unit = "") => (value == null ? "–" : ROUNDED.format(value) + unit);

/**
 * @param {number} value
 * @param {string} noun
 */
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @param {number} value */
export function bytes(value) {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), BYTE_UNITS.length - 1);
  return `${rounded(value / 1024 ** power)} ${BYTE_UNITS[power]}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  if (seconds < 90) return `${count(Math.max(seconds, 0))} s`;
  if (seconds < 90 * 60) return `${count(seconds / 60)} min`;
  return seconds < 48 * 3600 ? `${count(seconds / 3600)} h` : `${count(seconds / 86400)} days`;
}

/**
 * Parses a time. Snapshot times have no zone, and are in UTC.
 * @param {string} time
 */
export const instant = (time) => new Date(/(Z|[+-]\d\d:\d\d)$/.test(time) ? time : `${time}Z`);

/**
 * Turns `MigratingPoints` or `wal_delta` into lower-case words.
 * @param {string} name
 */
export const words = (name) =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll("_", " ")
    .toLowerCase();

/**
 * @param {string} text
 * @param {number} length
 */
export const truncate = (text, length) =>
  text.length > length ? `${text.slice(0, length)}…` : text;

/**
 * Lists the first names and counts the others.
 * @param {string[]} all
 * @param {number} limit
 */
export function names(all, limit) {
  const rest = all.length > limit ? ` and ${count(all.length - limit)} more` : "";
  return all.slice(0, limit).join(", ") + rest;
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => number} value
 */
export const sum = (items, value) => items.reduce((total, item) => total + value(item), 0);
