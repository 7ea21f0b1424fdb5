import { can } from "../api/access.js";
import { collectionLink, useCollectionList } from "../collections/list.js";
import { div, h, span, useState } from "../ui/dom.js";
import { plural } from "../ui/format.js";
import { badge, button, captioned, card } from "../ui/widgets.js";
import { reshard, showReplica } from "./actions.js";
import { peerName, peersByZone, replicaCondition } from "./model.js";
/** @import { Column } from "../ui/table.js" */

const PAGE_SIZE = 8;
/** A cell shows this many replicas until it is expanded. */
const COLLAPSED_REPLICAS = 24;
/** With more shards, a row has no room for the word before each id. */
const MAX_SPELLED_SHARDS = 3;

/**
 * Shows each replica in the row of its collection and the column of its peer.
 * @param {{overview: Api.Overview}} props
 */
export function ShardMap({ overview }) {
  const { search, list } = useCollectionList(overview, PAGE_SIZE);
  /** @type {Column<Api.Collection>[]} */
  const peers = peersByZone(overview).map(({ peer_id, zone }) => [
    [peerName(overview, peer_id), zone].filter(Boolean).join(" · "),
    (collection) => h(Replicas, { overview, collection, peerId: peer_id }),
    "replicas",
  ]);
  const legend = div(
    "row legend small muted",
    span("dot good", "Active"),
    span("dot busy", "In transition"),
    span("dot warn", "Unreachable"),
    span("dot bad", "Dead"),
  );
  return card(
    "Shards",
    [legend, search],
    list([
      [
        "Collection",
        (each) =>
          captioned(collectionLink(each.name), [
            plural(each.points_count, "point"),
            " ",
            each.status === "red" && badge("bad", "Failing"),
          ]),
      ],
      ...peers,
      [
        "",
        (each) =>
          can.manage() &&
          overview.distributed &&
          !each.resharding &&
          button("Reshard", () => reshard(each), "quiet"),
        "actions",
      ],
    ]),
  );
}

/** @param {{overview: Api.Overview, collection: Api.Collection, peerId: number}} props */
function Replicas({ overview, collection, peerId }) {
  const [expanded, setExpanded] = useState(false);
  const all = collection.shards.flatMap((shard) =>
    shard.replicas
      .filter((replica) => replica.peer_id === peerId)
      .map((replica) => ({ shard, replica, ...replicaCondition(overview, replica) })),
  );
  const shown =
    expanded || all.length <= COLLAPSED_REPLICAS
      ? all
      : all
          .toSorted((a, b) => +(a.tone === "good") - +(b.tone === "good"))
          .slice(0, COLLAPSED_REPLICAS);
  const peer = peerName(overview, peerId);
  // A bare id would read as a count.
  const prefix = collection.shards.length > MAX_SPELLED_SHARDS ? "#" : "Shard ";
  const chips = shown.map(({ shard, replica, state, tone }) => {
    const label = `Shard ${shard.shard_id} of ${collection.name} on ${peer}: ${state}`;
    return h(
      "button",
      {
        key: shard.shard_id,
        class: `replica ${tone}`,
        title: label,
        "aria-label": label,
        onClick: () => showReplica({ overview, collection, shard, replica }),
      },
      `${prefix}${shard.shard_id}${tone === "good" ? "" : ` ${state}`}`,
    );
  });
  return div(
    "chips",
    chips,
    all.length === 0 && span("muted", "–"),
    shown.length < all.length &&
      button(`${all.length - shown.length} more`, () => setExpanded(true), "quiet"),
  );
}
