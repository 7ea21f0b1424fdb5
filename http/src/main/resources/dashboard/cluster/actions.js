// Dialogs that change where shards are.
import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { asText, parse } from "../api/json.js";
import { ask, showDetails } from "../ui/dialog.js";
import { h, p } from "../ui/dom.js";
import { countInput, select } from "../ui/fields.js";
import { bytes, count, plural } from "../ui/format.js";
import { table } from "../ui/table.js";
import { badge, button } from "../ui/widgets.js";
import { peerName, peersByZone, replicaCondition } from "./model.js";

/**
 * @typedef {object} Selection
 * @property {Api.Overview} overview
 * @property {Api.Collection} collection
 * @property {Api.Shard} shard
 * @property {Api.Replica} replica
 */

/**
 * @param {string} collection
 * @param {object} command
 */
export const changeShards = (collection, command) =>
  request("POST", path`/collections/${collection}/cluster`, command);

/** @param {Selection} selection */
export function showReplica(selection) {
  const { overview, collection, shard, replica } = selection;
  const targets = peersByZone(overview).filter(
    (peer) =>
      peer.up && !peer.draining && shard.replicas.every((each) => each.peer_id !== peer.peer_id),
  );
  const replicas = table(shard.replicas, (each) => String(each.peer_id), [
    [
      "Replica",
      (each) => h(each === replica ? "strong" : "span", null, peerName(overview, each.peer_id)),
    ],
    [
      "State",
      (each) => {
        const { tone, state } = replicaCondition(overview, each);
        return badge(tone, state);
      },
    ],
    ["Files", (each) => (each.closed ? "closed" : each.points_count == null ? "–" : "open")],
    ["Points", (each) => (each.points_count == null ? "–" : count(each.points_count)), "number"],
    ["Size", (each) => (each.size_bytes == null ? "–" : bytes(each.size_bytes)), "number"],
  ]);
  showDetails(
    `Shard ${shard.shard_id} of ${collection.name} on ${peerName(overview, replica.peer_id)}`,
    [shard.shard_key != null && p("muted", `Shard key: ${asText(shard.shard_key)}`), replicas],
    can.manage() && [
      shard.replicas.length > 1 && button("Drop", () => drop(selection), "danger"),
      targets.length > 0 &&
        replicaCondition(overview, replica).tone === "good" && [
          button("Copy", () => transfer("Copy", selection, targets)),
          button("Move", () => transfer("Move", selection, targets), "primary"),
        ],
    ],
  );
}

/**
 * @param {"Move" | "Copy"} verb
 * @param {Selection} selection
 * @param {Api.Peer[]} targets
 */
function transfer(verb, { overview, collection, shard: { shard_id }, replica }, targets) {
  const fate = verb === "Move" ? "is dropped once the new one is in sync" : "stays";
  ask({
    title: `${verb} shard ${shard_id} of ${collection.name}`,
    text: `The replica on ${peerName(overview, replica.peer_id)} ${fate}. Reads and writes continue.`,
    fields: [
      select(
        "To peer",
        "to",
        targets.map(({ peer_id }) => [String(peer_id), peerName(overview, peer_id)]),
      ),
      select("Method", "method", [
        ["snapshot", "Copy files, with their indexes"],
        ["stream_records", "Stream points, and index them again"],
      ]),
    ],
    verb,
    run: (value) =>
      changeShards(collection.name, {
        [verb === "Move" ? "move_shard" : "replicate_shard"]: {
          shard_id,
          from_peer_id: replica.peer_id,
          to_peer_id: Number(value("to")),
          method: value("method"),
        },
      }),
    done: "The transfer has started.",
  });
}

/** @param {Selection} selection */
function drop({ overview, collection, shard: { shard_id, replicas }, replica: { peer_id } }) {
  ask({
    title: "Drop replica",
    text: `This deletes shard ${shard_id} of “${collection.name}” from ${peerName(overview, peer_id)}, and leaves ${plural(replicas.length - 1, "replica")}.`,
    verb: "Drop replica",
    destructive: true,
    run: () => changeShards(collection.name, { drop_replica: { shard_id, peer_id } }),
    done: "The replica was dropped.",
  });
}

/** @param {Api.Collection} collection */
export function reshard({ name, shards }) {
  const byKey = Map.groupBy(shards, ({ shard_key }) => JSON.stringify(shard_key ?? null));
  /** @type {[string, string][]} */
  const keys = [...byKey].map(([key, own]) => [key, `${key} (${plural(own.length, "shard")})`]);
  const keyed = !byKey.has("null");
  const [first = []] = byKey.values();
  ask({
    title: `Reshard ${name}`,
    text: `It has ${plural(shards.length, "shard")}. Reads and writes continue while points move.`,
    fields: [
      keyed && select("Shard key", "key", keys),
      countInput(
        "New number of shards",
        "shards",
        2 * first.length,
        "More or fewer. Each point moves at most once.",
      ),
    ],
    verb: "Start resharding",
    run: (value) =>
      changeShards(name, {
        start_resharding: {
          shard_number: Number(value("shards")),
          shard_key: keyed ? parse(value("key")) : undefined,
        },
      }),
    done: "Resharding has started.",
  });
}
