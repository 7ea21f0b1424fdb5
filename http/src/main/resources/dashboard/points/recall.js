import { asText } from "../api/json.js";
import { div, h, p, useState } from "../ui/dom.js";
import { form, input, select, submitButton } from "../ui/fields.js";
import { count, plural, rounded, sum } from "../ui/format.js";
import { loaded, useResource } from "../ui/resource.js";
import { card, notice, stat } from "../ui/widgets.js";
import { parseId } from "./filter.js";
import { postPoints } from "./requests.js";
/** @import { Scope } from "./view.js" */

/** @typedef {{queries: number, limit: number, ef: number | undefined}} Trial */

/**
 * Searches near random points with and without the index, one request at a time.
 * @param {Scope} scope
 * @param {Trial} trial
 * @param {AbortSignal} signal
 */
async function measure({ collection, shardKey, using, filter }, { queries, limit, ef }, signal) {
  /** @param {object} body */
  const search = async (body) => {
    const start = performance.now();
    /** @type {Api.Page} */
    const { points } = await postPoints(
      collection,
      "/query",
      { ...body, shard_key: shardKey },
      signal,
    );
    return { ids: points.map((point) => asText(point.id)), ms: performance.now() - start };
  };
  const sample = await search({
    query: { sample: "random" },
    limit: queries,
    filter: { must: [{ has_vector: using }, filter() ?? {}] },
  });
  const runs = [];
  for (const id of sample.ids) {
    const body = { query: parseId(id), using, limit, filter: filter() };
    const indexed = await search({ ...body, params: { hnsw_ef: ef } });
    const exact = await search({
      ...body,
      params: { exact: true, quantization: { ignore: true } },
    });
    runs.push({
      indexed,
      exact,
      found: exact.ids.filter((each) => indexed.ids.includes(each)).length,
    });
  }
  return runs;
}

/** @param {Scope} scope */
export function Recall(scope) {
  const [trial, setTrial] = useState(/** @type {Trial & {run: number} | undefined} */ (undefined));
  return [
    card(
      "Check recall",
      null,
      p(
        "muted",
        "Recall is the share of the true nearest neighbours that a search finds. Each query here also runs as an exact search, which reads all vectors.",
      ),
      form(
        "row bottom",
        (value) =>
          setTrial({
            queries: Number(value("queries")),
            limit: Number(value("limit")),
            ef: Number(value("ef")) || undefined,
            run: (trial?.run ?? 0) + 1,
          }),
        select("Queries", "queries", ["20", "50", "100"]),
        select("Neighbours", "limit", ["10", "50", "100"]),
        input("Search effort (hnsw_ef)", "ef", {
          type: "number",
          min: 1,
          required: false,
          placeholder: "Default",
        }),
        submitButton("Measure"),
      ),
    ),
    trial && h(Result, { scope, trial }),
  ];
}

/** @param {{scope: Scope, trial: Trial}} props */
function Result({ scope, trial }) {
  const result = useResource((signal) => measure(scope, trial, signal), [trial]);
  return loaded(result, "the results", (runs) => {
    const expected = sum(runs, (run) => run.exact.ids.length);
    if (expected === 0)
      return notice("warn", "There are too few matching points with this vector.");
    const found = sum(runs, (run) => run.found);
    /**
     * @param {string} label
     * @param {"indexed" | "exact"} kind
     */
    const time = (label, kind) =>
      stat(
        label,
        rounded(sum(runs, (run) => run[kind].ms) / runs.length, " ms"),
        "mean, from this browser",
      );
    return div(
      "stats",
      stat(
        "Recall",
        `${Math.floor((1000 * found) / expected) / 10}%`,
        `${count(found)} of ${plural(expected, "neighbour")}`,
      ),
      stat(
        "Perfect queries",
        `${runs.filter((run) => run.found === run.exact.ids.length).length} / ${runs.length}`,
        "missed no neighbour",
      ),
      time("Normal search", "indexed"),
      time("Exact search", "exact"),
    );
  });
}
