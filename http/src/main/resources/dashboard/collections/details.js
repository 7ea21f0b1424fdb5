import { can } from "../api/access.js";
import { path } from "../api/client.js";
import { routeTo } from "../app/router.js";
import { collectionCondition } from "../cluster/model.js";
import { div, h } from "../ui/dom.js";
import { bytes, count, plural } from "../ui/format.js";
import { loaded, useGet } from "../ui/resource.js";
import { badge, button, link, notice, pageHeader, stat } from "../ui/widgets.js";
import { deleteCollection, forkCollection } from "./actions.js";
import { aliasesCard } from "./aliases.js";
import { indexesCard } from "./indexes.js";
import { MemoryReport } from "./memory.js";
import { Optimizer } from "./optimizer.js";
import { settingsCard } from "./settings.js";
import { vectorsCard } from "./vectors.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {{overview: Api.Overview, collection: Api.Collection}} props */
export function CollectionDetails({ overview, collection }) {
  const { name } = collection;
  /** @type {Resource<Api.CollectionInfo>} */
  const resource = useGet(path`/collections/${name}`, 5000);
  return [
    pageHeader(
      name,
      badge(...collectionCondition(overview, collection)),
      can.manage() && button("Delete collection", () => deleteCollection(collection), "danger"),
      can.manage() && button("Fork", () => forkCollection(collection)),
      link("Browse points", routeTo("points", { collection: name }), "button primary"),
    ),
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
        stat("Indexed vectors", count(info.indexed_vectors_count), "the others are scanned"),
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
          can.readCollection(name) && h(MemoryReport, { name }),
        ),
      ),
    ]),
  ];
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
