// The dialog that edits a payload, and keeps the vectors of its texts up to date.
import { ApiError, path, request } from "../api/client.js";
import { asText, isObject, parseObject, pretty } from "../api/json.js";
import { HASH_PREFIX } from "../collections/vectors.js";
import { ask } from "../ui/dialog.js";
import { jsonInput } from "../ui/fields.js";
import { isSame, toPatch } from "./patch.js";
import { pointName, reloadPoint } from "./requests.js";
import { textSearchOf } from "./text-search.js";
/** @import { TextSearch } from "./text-search.js" */

const CONFLICT =
  "The point has changed since you opened it. Copy what you typed, and open it again.";

/**
 * @param {string} collection
 * @param {Api.Point} listed
 */
export async function editPoint(collection, listed) {
  /** @type {Api.CollectionInfo} */
  const info = await request("GET", path`/collections/${collection}`);
  const embedded = textSearchOf(info.config, Infinity)?.vectors ?? [];
  const shown = await reloadPoint(collection, listed);
  const effect =
    embedded.length > 0
      ? `A changed text is embedded again for ${embedded.map(([name]) => `“${name}”`).join(", ")}.`
      : "The vectors stay, so a vector search still finds the point by its old content.";
  ask({
    title: `Edit ${pointName(listed)}`,
    fields: jsonInput(
      "Payload",
      "payload",
      pretty(shown.payload ?? {}),
      `This replaces the whole payload. ${effect}`,
    ),
    verb: "Save",
    run: async (value) => {
      const payload = parseObject(value("payload"));
      if (!isSame(shown.payload, (await reloadPoint(collection, listed)).payload))
        throw new Error(CONFLICT);
      const { filter, operations } = toPatch(info, shown, payload);
      // The vectors come first, so that a failing model leaves the point unchanged.
      const vectors = vectorUpdates(info.config, embedded, shown, payload, filter);
      if (operations.length > 0) await compareAndSet(collection, [...vectors, ...operations]);
    },
    done: "The payload was saved.",
  });
}

/**
 * Runs conditional operations, up to the first whose condition fails.
 * @param {string} collection
 * @param {unknown[]} operations
 */
const compareAndSet = (collection, operations) =>
  request(
    "POST",
    path`/collections/${collection}/points/batch?wait=true`,
    { operations },
    undefined,
    { headers: { "sampo-require-change": "true" } },
  ).catch((thrown) => {
    throw thrown instanceof ApiError && thrown.message.includes("Condition not met")
      ? new Error(CONFLICT)
      : thrown;
  });

/**
 * Returns the operations that embed each changed text, or delete its vector if it is now blank.
 * They delete its hash too, or `sampo embed` would skip the point if the old text returns.
 * @param {Api.Config} config
 * @param {TextSearch["vectors"]} embedded
 * @param {Api.Point} point
 * @param {Record<string, unknown>} edited
 * @param {object} filter matches the point while it is unchanged
 */
function vectorUpdates(config, embedded, { id, shard_key, payload }, edited, filter) {
  /** @type {Record<string, object>} */
  const vector = {};
  const deleted = [];
  for (const [name, document, paths] of embedded) {
    const values = valuesAt(paths, edited);
    if (asText(values) === asText(valuesAt(paths, payload))) continue;
    if (values.some((value) => isObject(value) || Array.isArray(value)))
      throw new Error(`Only texts can be embedded from ${paths.join(", ")}.`);
    if (values.length > 0)
      vector[name] = { ...document, text: values.map(asText).join("\n").normalize() };
    else deleted.push(name);
    if (config.params.sparse_vectors?.[HASH_PREFIX + name]) deleted.push(HASH_PREFIX + name);
  }
  return [
    Object.keys(vector).length > 0 && {
      update_vectors: { points: [{ id, vector }], update_filter: filter, shard_key },
    },
    deleted.length > 0 && { delete_vectors: { filter, vector: deleted, shard_key } },
  ].filter(Boolean);
}

/**
 * Returns the values that make up a text, by the same rules as `TextSource` of the commands.
 * @param {string[]} paths
 * @param {unknown} payload
 */
function valuesAt(paths, payload) {
  return paths
    .flatMap((field) =>
      [...field.matchAll(/"(.*?)"(?=\.|$)|[^.]+/gs)].reduce(
        (value, [plain, quoted]) => (isObject(value) ? value[quoted ?? plain] : undefined),
        payload,
      ),
    )
    .filter((value) => value != null && asText(value).trim() !== "");
}
