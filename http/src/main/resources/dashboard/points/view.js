import { ownShardKeys } from "../api/access.js";
import { path, request } from "../api/client.js";
import { parse } from "../api/json.js";
import { navigate } from "../app/router.js";
import { missingCollection, welcome } from "../collections/empty.js";
import { vectorsOf } from "../collections/vectors.js";
import { div, h, useLayoutEffect, useState, valueOf } from "../ui/dom.js";
import { form, picker, submitButton } from "../ui/fields.js";
import { plural } from "../ui/format.js";
import { loaded, useResource } from "../ui/resource.js";
import { button, notice, pageHeader, segmented } from "../ui/widgets.js";
import { fieldsOf, respell, splitWords, toFilter } from "./filter.js";
import { PointList } from "./list.js";
import { PointMap } from "./map.js";
import { Recall } from "./recall.js";
import { postPoints } from "./requests.js";
import { textSearchOf, toTextQuery } from "./text-search.js";
/** @import { TextSearch } from "./text-search.js" */

/**
 * What the tabs of this view work on.
 *
 * @typedef {object} Scope
 * @property {string} collection
 * @property {Api.Id | undefined} shardKey undefined for all
 * @property {number} pageSize
 * @property {string} pages the offsets of the pages after the first, as JSON with commas between
 * @property {string} search
 * @property {string | undefined} using the vector's name, or undefined if there are no vectors
 * @property {() => object | undefined} filter throws if the search is invalid
 * @property {object | undefined} textQuery the stages that rank the list by the words of the search
 * @property {string} similar the id of the point whose neighbours are listed, or empty
 * @property {(changes: Record<string, string>) => void} update changes the route's parameters,
 *   and returns to the first page unless they include `pages`
 */

const TABS = { "": "List", map: "Map", recall: "Recall" };
const PAGE_SIZE = 12;

/** @param {ViewProps} props */
export function PointsView({ overview: { collections }, params }) {
  const all = collections.map((each) => each.name).sort();
  const name = params.get("collection") ?? all[0];
  if (name === undefined) return [pageHeader("Points", "Vectors with their payloads"), welcome()];
  const collection = collections.find((each) => each.name === name);
  if (!collection) return missingCollection(name);
  return [
    pageHeader(
      "Points",
      `${plural(collection.points_count, "point")} in ${name}`,
      picker("Collection", all, name, (next) => navigate("points", { collection: next })),
    ),
    h(Explorer, { key: name, collection: name, keys: shardKeysOf(collection), params }),
  ];
}

/**
 * Lists the shard keys that the credential may know, as JSON.
 * @param {Api.Collection} collection
 */
function shardKeysOf({ name, shards }) {
  const keys = shards.flatMap((shard) => shard.shard_key ?? []);
  return [...keys, ...ownShardKeys(name)].map((key) => JSON.stringify(key));
}

/**
 * Learns the payload's fields from the indexes and the first page of points.
 * @param {string} collection
 * @param {AbortSignal} signal
 */
async function loadSchema(collection, signal) {
  /** @type {Api.CollectionInfo} */
  const info = await request("GET", path`/collections/${collection}`, undefined, signal);
  const strict = info.config.strict_mode_config;
  const maxLimit = (strict?.enabled && strict.max_query_limit) || Infinity;
  const pageSize = Math.min(PAGE_SIZE, maxLimit);
  const textSearch = textSearchOf(info.config, maxLimit);
  /** @type {{reranking: string[]} | undefined} */
  const models = textSearch && (await request("GET", "/inference/models", undefined, signal));
  /** @type {Api.Page} */
  const { points } = await postPoints(collection, "/scroll", { limit: pageSize }, signal);
  const indexed = Object.entries(info.payload_schema).flatMap(([key, { data_type }]) =>
    ["text", "keyword"].includes(data_type) ? key : [],
  );
  const sampled = fieldsOf(points, (value) => typeof value === "string");
  return {
    pageSize,
    textSearch,
    rerankers: models?.reranking ?? [],
    indexes: info.payload_schema,
    keys: points.flatMap((point) => JSON.stringify(point.shard_key) ?? []),
    vectors: vectorsOf(info.config),
    textFields: [...new Set([...indexed, ...sampled])],
  };
}

/** @param {{collection: string, keys: string[], params: URLSearchParams}} props */
function Explorer({ collection, keys, params }) {
  const schema = useResource((signal) => loadSchema(collection, signal), [collection]);
  const route = Object.fromEntries(params);
  const { search = "", tab = "", similar = "", pages = "", rank, reranker = "" } = route;
  /** @type {Scope["update"]} */
  const update = (changes) => navigate("points", { ...route, collection, pages: "", ...changes });
  return loaded(schema, "the collection", (data) => {
    const { vectors, textFields, indexes, pageSize, textSearch, rerankers } = data;
    const known = [...data.keys, ...keys];
    // The map and the recall check get ids without their keys, so they work on one key.
    const key = route.key ?? (tab && known[0]);
    // Where words rank the list, “Error: disk full” is more likely a text than a condition.
    const meant = respell(search);
    const query = textSearch ? search : meant;
    const { words, conditions } = splitWords(query);
    const ranking = words && !tab && !similar ? textSearch : undefined;
    const using = route.using ?? vectors[0]?.name;
    const props = {
      key: `${params.toString()} ${key}`,
      collection,
      shardKey: key ? /** @type {Api.Id} */ (parse(key)) : undefined,
      pages,
      search,
      using,
      similar,
      pageSize,
      update,
      textQuery: ranking && toTextQuery(ranking, words, rank, reranker),
      filter: () => toFilter(ranking ? conditions : query, textFields, indexes),
    };
    return [
      div(
        "row",
        vectors.length > 0 &&
          segmented("Show", TABS, tab, (next) => update({ tab: next, similar: "" })),
        h(SearchBox, { search, update }),
        !!(key || known.length) && shardKeyPicker(known, key ?? "", !tab, update),
        ranking && rankingPickers(ranking, rerankers, { rank, reranker }, update),
        !ranking &&
          vectors.length > 1 &&
          picker(
            "Vector",
            vectors.map(({ name, label }) => [name, label]),
            using ?? "",
            (next) => update({ using: next }),
          ),
      ),
      meant !== query &&
        notice(
          "busy",
          "These are words. In this collection, write a condition without spaces or “=”.",
          button(`Search for ${meant}`, () => update({ search: meant })),
        ),
      h(tab === "map" ? PointMap : tab === "recall" ? Recall : PointList, props),
    ];
  });
}

/**
 * @param {string[]} keys as JSON
 * @param {string} chosen
 * @param {boolean} offersAll
 * @param {Scope["update"]} update
 */
function shardKeyPicker(keys, chosen, offersAll, update) {
  /** @type {[string, string][]} */
  const choices = [...new Set([...keys, chosen])]
    .filter(Boolean)
    .sort()
    .map((key) => [key, key]);
  return picker("Shard key", offersAll ? [["", "All"], ...choices] : choices, chosen, (key) =>
    update({ key, similar: "" }),
  );
}

/**
 * @param {TextSearch} search
 * @param {string[]} rerankers
 * @param {{rank: string | undefined, reranker: string}} chosen
 * @param {Scope["update"]} update
 */
function rankingPickers({ vectors }, rerankers, { rank, reranker }, update) {
  const names = vectors.map(([name]) => name);
  return [
    names.length > 1 &&
      picker("Rank by", [["", "Hybrid"], ...names], rank ?? "", (next) => update({ rank: next })),
    rerankers.length > 0 &&
      picker("Rerank with", [["", "None"], ...rerankers], reranker, (next) =>
        update({ reranker: next }),
      ),
  ];
}

/** @param {{search: string, update: Scope["update"]}} props */
function SearchBox({ search, update }) {
  const [draft, setDraft] = useState(search);
  useLayoutEffect(() => setDraft(search), [search]);
  return form(
    "row grow",
    () => update({ search: draft.trim() }),
    h("input", {
      type: "search",
      name: "search",
      class: "grow",
      "aria-label": "Search payloads",
      placeholder: "Words, field:value, price<20, #id or a JSON filter",
      value: draft,
      onInput: (event) => setDraft(valueOf(event)),
    }),
    submitButton("Search"),
  );
}
