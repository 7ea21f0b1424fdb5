import { failedReplicas, peerName } from "../cluster/model.js";
import { count, names } from "../ui/format.js";

/** @typedef {{tone: Tone, title: string, advice: string, action?: Child}} Problem */

/** The threshold of the SampoDiskLow alert. */
const DISK_WARNING = 0.8;

/**
 * Lists what the overview shows to be wrong, the worst first.
 * @param {Api.Overview} overview
 */
export function clusterProblems(overview) {
  /** @type {Problem[]} */
  const problems = [];
  /**
   * @param {Tone} tone
   * @param {string} title
   * @param {string} advice
   */
  const report = (tone, title, advice) => problems.push({ tone, title, advice });
  const { peers, collections } = overview;
  if (overview.distributed && peers.length > 0 && overview.leader == null) {
    report(
      "bad",
      "The cluster has no leader",
      "Start or reconnect peers until a majority is up. Do not delete any storage.",
    );
  }
  const failing = collections.filter((each) => each.status === "red").map((each) => each.name);
  if (failing.length > 0) {
    report(
      "bad",
      `Shards are failing in ${names(failing, 5)}`,
      "Start the peers that hold them, or restore a backup. A collection's page shows its errors.",
    );
  }
  for (const { peer_id, up, resources } of peers) {
    const name = peerName(overview, peer_id);
    const used = resources ? resources.disk_used_bytes / resources.disk_total_bytes : 0;
    if (!up)
      report(
        "warn",
        `Peer ${name} is down`,
        "Start it or check its network. If it is gone for good, drain it.",
      );
    if (used > DISK_WARNING)
      report(
        "warn",
        `The disk of ${name} is ${count(100 * used)}% full`,
        "Enlarge the volume, delete old snapshots, or move shards away.",
      );
  }
  const degraded = collections
    .filter((each) => failedReplicas(overview, each) > 0)
    .map((each) => each.name);
  if (degraded.length > 0) {
    report(
      "warn",
      `Replicas are dead or unreachable in ${names(degraded, 5)}`,
      "They recover when their peer returns, or are rebuilt elsewhere after the grace period.",
    );
  }
  return problems;
}
