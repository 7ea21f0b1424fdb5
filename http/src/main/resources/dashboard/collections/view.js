import { can } from "../api/access.js";
import { routeTo } from "../app/router.js";
import { collectionCondition } from "../cluster/model.js";
import { h } from "../ui/dom.js";
import { bytes, count, names, plural } from "../ui/format.js";
import { badge, button, captioned, card, link, pageHeader } from "../ui/widgets.js";
import { createCollection } from "./actions.js";
import { Deleted, useDeleted } from "./deleted.js";
import { CollectionDetails } from "./details.js";
import { missingCollection, welcome } from "./empty.js";
import { collectionLink, useCollectionList } from "./list.js";

/** @param {ViewProps} props */
export function CollectionsView({ overview, params }) {
  const { search, list } = useCollectionList(overview, 25);
  const deleted = useDeleted();
  const name = params.get("collection");
  if (name) {
    const collection = overview.collections.find((each) => each.name === name);
    return collection
      ? h(CollectionDetails, { key: name, overview, collection })
      : missingCollection(name);
  }
  return [
    pageHeader(
      "Collections",
      "Sets of points that share vectors and settings",
      can.manage() && button("New collection", () => createCollection(overview), "primary"),
    ),
    overview.collections.length === 0
      ? welcome()
      : card(
          plural(overview.collections.length, "collection"),
          search,
          list([
            [
              "Name",
              (each) =>
                captioned(
                  collectionLink(each.name),
                  each.aliases.length > 0 && `also ${names(each.aliases, 3)}`,
                ),
            ],
            ["Status", (each) => badge(...collectionCondition(overview, each))],
            ["Points", (each) => count(each.points_count), "number"],
            ["Size", (each) => bytes(each.size_bytes), "number"],
            ["Shards", (each) => each.shards.length || "–", "number"],
            ["Replication", (each) => `× ${each.replication_factor}`, "number"],
            [
              "",
              (each) =>
                link("Browse", routeTo("points", { collection: each.name }), "button quiet"),
              "actions",
            ],
          ]),
        ),
    h(Deleted, { resource: deleted }),
  ];
}
