import { path, request } from "../api/client.js";
import { asText, parseVerbatim } from "../api/json.js";

/**
 * Calls an endpoint below a collection's `/points`.
 * @template [T=unknown]
 * @param {string} collection
 * @param {string} endpoint
 * @param {object} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<T>}
 */
export const postPoints = (collection, endpoint, body, signal) =>
  request("POST", path`/collections/${collection}/points` + endpoint, body, signal);

/**
 * Names a point. Each shard key has its own ids.
 * @param {Api.Point} point
 */
export const pointName = ({ id, shard_key }) =>
  `point ${asText(id)}${shard_key == null ? "" : ` of shard key ${JSON.stringify(shard_key)}`}`;

/**
 * Reads a point again, with its vectors and with every number as it is stored.
 * @param {string} collection
 * @param {Api.Point} point
 */
export async function reloadPoint(collection, { id, shard_key }) {
  /** @type {Api.Point[]} */
  const [point] = await request(
    "POST",
    path`/collections/${collection}/points`,
    { ids: [id], shard_key, with_payload: true, with_vector: true },
    undefined,
    { parser: parseVerbatim },
  );
  if (!point) throw new Error(`Point ${asText(id)} no longer exists.`);
  return point;
}
