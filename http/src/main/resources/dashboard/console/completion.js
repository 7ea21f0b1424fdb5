// Completion of a JSON body from its schema, as pure functions.

/** A string, which may be unfinished, a bare word, or punctuation. */
const TOKEN = /"(?:[^"\\]|\\.)*"?|[\w.-]+|[{}[\]:,]/g;
const UNFINISHED = /^("(?:[^"\\]|\\.)*|[\w.-]+)$/;

/**
 * Resolves references and unions to plain schemas.
 * @param {Api.OpenApi} api
 * @param {Api.Schema | boolean | undefined} schema
 * @returns {Api.Schema[]}
 */
function variants(api, schema) {
  if (typeof schema !== "object") return [];
  if (schema.$ref) return variants(api, api.components.schemas[schema.$ref.replace(/.*\//, "")]);
  return [
    schema,
    ...[schema.oneOf, schema.anyOf, schema.allOf].flat().flatMap((each) => variants(api, each)),
  ];
}

/**
 * Returns the arrays and objects that are open after the tokens, each object with its current key.
 * @param {string[]} tokens
 */
function openContainers(tokens) {
  /** @type {{array: boolean, key?: string}[]} */
  const stack = [];
  tokens.forEach((token, index) => {
    const top = stack.at(-1);
    if (token === "{" || token === "[") stack.push({ array: token === "[" });
    else if (token === "}" || token === "]") stack.pop();
    else if (top && token === ":") top.key = tokens[index - 1]?.slice(1, -1);
    else if (top && token === ",") top.key = undefined;
  });
  return stack;
}

/**
 * Lists the keys or values that can follow the text before the cursor.
 * @param {Api.OpenApi} api
 * @param {Api.Schema | undefined} root
 * @param {string} before
 * @returns {{start: number, options: string[]}} texts that replace `before` from `start` on
 */
export function complete(api, root, before) {
  const tokens = [...(before.match(TOKEN) ?? [])];
  const last = tokens.at(-1) ?? "";
  const prefix = UNFINISHED.test(last) && before.endsWith(last) ? (tokens.pop() ?? "") : "";
  const start = before.length - prefix.length;
  if (!/^[{[:,]$/.test(tokens.at(-1) ?? "")) return { start, options: [] };

  let schemas = variants(api, root);
  let expectsKey = false;
  for (const { array, key } of openContainers(tokens)) {
    expectsKey = !array && key === undefined;
    if (expectsKey) break;
    schemas = [
      ...new Set(
        schemas.flatMap((each) =>
          variants(
            api,
            array ? each.items : (each.properties?.[key ?? ""] ?? each.additionalProperties),
          ),
        ),
      ),
    ];
  }
  const all = schemas.flatMap((each) =>
    expectsKey
      ? Object.keys(each.properties ?? {}).map((key) => `"${key}": `)
      : (each.enum ?? (each.type?.includes("boolean") ? [true, false] : [])).map((value) =>
          JSON.stringify(value),
        ),
  );
  return {
    start,
    options: [...new Set(all)].filter((option) =>
      option.replace('"', "").startsWith(prefix.replace('"', "")),
    ),
  };
}
