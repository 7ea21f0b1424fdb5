// What the overview means, as pure functions.
import { plural } from "../ui/format.js";

/** @param {Api.Peer} peer */
const address = (peer) => peer.uri?.replace(/^\w+:\/\/|\/$/g, "") ?? "This node";

/** @param {Api.Peer} peer */
const hostLabel = (peer) => /^[a-z][^.:]*/i.exec(address(peer))?.[0];

/**
 * Names a peer by the first label of its host name if that is unique, or else by its address.
 * @param {Api.Overview} overview
 * @param {number | undefined} id
 */
export function peerName({ peers }, id) {
  const peer = peers.find((each) => each.peer_id === id);
  if (!peer) return String(id);
  const label = hostLabel(peer);
  return label && peers.every((other) => other === peer || hostLabel(other) !== label)
    ? label
    : address(peer);
}

/**
 * Replaces the peer ids in a message of the server with names.
 * @param {Api.Overview} overview
 * @param {string} message
 */
export const withPeerNames = (overview, message) =>
  message.replace(/\b\d{10,16}\b/g, (id) =>
    Number.isSafeInteger(+id) && id[0] !== "0" ? peerName(overview, +id) : id,
  );

/** @param {Api.Overview} overview */
export const peersByZone = ({ peers }) =>
  peers.toSorted(
    (a, b) =>
      (a.zone ?? "").localeCompare(b.zone ?? "") ||
      address(a).localeCompare(address(b), "en", { numeric: true }),
  );

/**
 * A replica on a lost peer stays Active until it misses a write, so it is shown as Unreachable.
 * @param {Api.Overview} overview
 * @param {Api.Replica} replica
 * @returns {{state: string, tone: Tone}}
 */
export function replicaCondition({ peers }, { state, peer_id }) {
  if (state === "Dead") return { state, tone: "bad" };
  if (peers.some((peer) => peer.peer_id === peer_id && !peer.up))
    return { state: "Unreachable", tone: "warn" };
  if (state === "Listener") return { state, tone: "plain" };
  return { state, tone: state === "Active" ? "good" : "busy" };
}

/**
 * Counts the peers that vote on metadata changes, and those of them that are up.
 * @param {Api.Overview} overview
 */
export function voters({ peers }) {
  const all = peers.filter((peer) => peer.voter);
  return `${all.filter((peer) => peer.up).length} of ${plural(all.length, "voter")}`;
}

/** @param {Api.Collection} collection */
export const replicasOf = (collection) => collection.shards.flatMap((shard) => shard.replicas);

/**
 * Counts the replicas that are dead or unreachable.
 * @param {Api.Overview} overview
 * @param {Api.Collection} collection
 */
export const failedReplicas = (overview, collection) =>
  replicasOf(collection).filter((replica) =>
    ["bad", "warn"].includes(replicaCondition(overview, replica).tone),
  ).length;

/**
 * @param {Api.Overview} overview
 * @param {Api.Collection} collection
 * @returns {[Tone, string]}
 */
export function collectionCondition(overview, collection) {
  if (collection.status === "red") return ["bad", "Failing"];
  if (failedReplicas(overview, collection) > 0) return ["warn", "Degraded"];
  if (collection.resharding) return ["busy", "Resharding"];
  if (collection.transfers.length > 0) return ["busy", "Transferring"];
  if (collection.status === "yellow") return ["busy", "Optimizing"];
  return collection.status === "grey" ? ["plain", "Pending"] : ["good", "Healthy"];
}
