// JSON that keeps 64-bit integers intact.

/**
 * Parses JSON. Integers beyond 2^53 become raw numbers.
 * @param {string} source
 * @returns {unknown}
 */
export function parse(source) {
  return JSON.parse(source, (_, value, context) =>
    Number.isInteger(value) && !Number.isSafeInteger(value) ? JSON.rawJSON(context.source) : value,
  );
}

/**
 * Parses JSON that is shown or sent back. All numbers keep their text, so 1.0 stays a float.
 * @param {string} source
 * @returns {unknown}
 */
export function parseVerbatim(source) {
  return JSON.parse(source, (_, value, context) =>
    typeof value === "number" ? JSON.rawJSON(context.source) : value,
  );
}

/**
 * Parses a JSON object that the user typed.
 * @param {string} source
 */
export function parseObject(source) {
  const value = parseVerbatim(source);
  if (!isObject(value)) throw new Error('Enter a JSON object, such as {"key": "value"}.');
  return value;
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isObject(value) {
  return typeof value === "object" && !!value && !Array.isArray(value) && !JSON.isRawJSON(value);
}

/**
 * Returns a string as it is, and any other value as JSON.
 * @param {unknown} value
 */
export const asText = (value) =>
  typeof value === "string" ? value : JSON.stringify(value ?? null);

/** @param {unknown} value */
export const pretty = (value) => JSON.stringify(value, null, 2);
