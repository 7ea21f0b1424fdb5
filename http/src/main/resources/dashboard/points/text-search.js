// Ranked search by text, for collections whose metadata names the models of their vectors.
import { asText, isObject } from "../api/json.js";
import { vectorsOf } from "../collections/vectors.js";
import { quoteKey } from "./filter.js";

/**
 * @typedef {object} TextSearch
 * @property {[vector: string, document: object, paths: string[]][]} vectors each with its model
 *   and options, and the paths of the fields that it embeds
 * @property {number} candidates the limit of a prefetch
 */

/** The same for every page, because fusion and reranking depend on it. */
const CANDIDATES = 50;

/**
 * Reads the `text_search` metadata that `sampo load --text` writes. Any client can change it.
 * @param {Api.Config} config
 * @param {number} maxLimit
 * @returns {TextSearch | undefined}
 */
export function textSearchOf(config, maxLimit) {
  const recorded = config.metadata?.text_search;
  if (!isObject(recorded)) return undefined;
  const { field, vectors: documents, sources } = recorded;
  if (typeof field !== "string" || !isObject(documents)) return undefined;
  /** @type {TextSearch["vectors"]} */
  const vectors = [];
  for (const { name } of vectorsOf(config)) {
    const document = documents[name];
    const keys = isObject(sources) ? sources[name] : undefined;
    const paths = Array.isArray(keys) && keys.length > 0 ? keys.map(asText) : [quoteKey(field)];
    if (isObject(document) && typeof document.model === "string")
      vectors.push([name, document, paths]);
  }
  const candidates = Math.min(CANDIDATES, maxLimit);
  return vectors.length > 0 ? { vectors, candidates } : undefined;
}

/**
 * Returns the stages of a query for the text.
 * @param {TextSearch} search
 * @param {string} text
 * @param {string | undefined} only a vector's name; without it, all vectors are fused
 * @param {string} reranker a model's name, or empty
 * @returns {object}
 */
export function toTextQuery({ vectors, candidates: limit }, text, only, reranker) {
  const chosen = vectors.filter(([name]) => name === only);
  const searches = (chosen.length > 0 ? chosen : vectors).map(([using, document]) => ({
    using,
    query: { ...document, text },
  }));
  const found =
    searches.length > 1
      ? { prefetch: searches.map((each) => ({ ...each, limit })), query: { fusion: "rrf" } }
      : { ...searches[0] };
  if (!reranker) return found;
  const paths = [...new Set(vectors.flatMap(([, , embedded]) => embedded))];
  const field = paths.length > 1 ? paths : paths[0];
  return { prefetch: { ...found, limit }, query: { text, model: reranker, options: { field } } };
}
