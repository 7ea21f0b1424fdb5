import { can } from "../api/access.js";
import { path } from "../api/client.js";
import { routeTo } from "../app/router.js";
import { restoreProblems, useRestores } from "../backups/restores.js";
import { collectionCondition } from "../cluster/model.js";
import { div, h } from "../ui/dom.js";
import { bytes, count, plural, sum } from "../ui/format.js";
import { loaded, useGet } from "../ui/resource.js";
import { badge, button, link, notice, pageHeader, stat } from "../ui/widgets.js";
import { deleteCollection, forkCollection } from "./actions.js";
import { aliasesCard } from "./aliases.js";
import { indexesCard } from "./indexes.js";
import { memoryCard, useMemory } from "./memory.js";
import { Optimizer } from "./optimizer.js";
import { settingsCard } from "./settings.js";
import { vectorsCard, vectorsOf } from "./vectors.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {{overview: Api.Overview, collection: Api.Collection}} props */
export function CollectionDetails({ overview, collection }) {
  const { name } = collection;
  /** @type {Resource<Api.CollectionInfo>} */
  const resource = useGet(path`/collections/${name}`, 5000);
  const memory = useMemory(name);
  const restores = useRestores().data?.filter((each) => each.collection === name);
  return [
    pageHeader(
      name,
      badge(...collectionCondition(overview, collection)),
      can.manage() && button("Delete collection", () => deleteCollection(collection), "danger"),
      can.manage() && button("Fork", () => forkCollection(collection)),
      link("Browse points", routeTo("points", { collection: name }), "button primary"),
    ),
    restoreProblems(restores).map(({ tone, title, advice }) => notice(tone, `${title}. ${advice}`)),
    loaded(resource, "the collection", (info) => [
      info.optimizer_status !== "ok" && notice("bad", info.optimizer_status.error),
      info.warnings?.map(({ message }) => notice("warn", message)),
      expiryNotice(info.config),
      div(
        "stats",
        stat(
          "Points",
          count(collection.points_count),
          `in ${plural(info.segments_count, "segment")}`,
        ),
        indexStat(info, memory.data),
        stat("Size", bytes(collection.size_bytes), "vectors and payloads"),
        stat(
          "Shards",
          String(collection.shards.length || "–"),
          `replication factor ${collection.replication_factor}`,
        ),
      ),
      div(
        "columns",
        div("stack", vectorsCard(info.config), settingsCard(name, info.config)),
        div(
          "stack",
          can.readCollection(name) && h(Optimizer, { name }),
          indexesCard(name, info),
          aliasesCard(collection),
          can.readCollection(name) && memoryCard(memory),
        ),
      ),
    ]),
  ];
}

/**
 * Says how much is indexed. The server's count includes every sparse vector, so beside those only
 * the memory report tells whether the dense vectors have an index.
 * @param {Api.CollectionInfo} info
 * @param {Api.Memory | undefined} memory
 */
function indexStat({ config, indexed_vectors_count }, memory) {
  const vectors = vectorsOf(config);
  const indexed = count(indexed_vectors_count);
  if (vectors.every(({ dense }) => dense))
    return stat("Indexed vectors", indexed, "the others are scanned");
  if (!memory || !vectors.some(({ dense }) => dense))
    return stat("Indexed vectors", indexed, "including all sparse vectors");
  const size = sum(memory.vectors, ({ index }) => index.disk_bytes);
  return size > 0
    ? stat("Dense index", bytes(size), "of all replicas")
    : stat("Dense index", "None", "dense vectors are scanned");
}

/** @param {Api.Config} config */
function expiryNotice({ metadata }) {
  const expiry = metadata?.sampo_expiry;
  return (
    typeof expiry?.after_sec === "number" &&
    notice(
      "busy",
      `Points expire ${plural(expiry.after_sec, "second")} after the time in “${expiry.field}”.`,
    )
  );
}
