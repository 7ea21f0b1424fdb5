import { failedReplicas, peerName, voters, withPeerNames } from "../cluster/model.js";
import { count, duration, names } from "../ui/format.js";

/** @typedef {{tone: Tone, title: string, advice: string, action?: Child}} Problem */

/** The threshold of the SampoDiskLow alert. */
const DISK_WARNING = 0.8;

/**
 * Returns true if a peer is silent for a reason that does not mean that it has stopped.
 * @param {Api.Issue[]} issues
 * @param {number} id
 */
export const isCutOff = (issues, id) =>
  issues.some(({ links = [] }) => links.some(({ from, to }) => from === id || to === id));

/**
 * Lists the faults of peers and what the overview and the schedules show, the worst first.
 * @param {Api.Overview} overview
 * @param {Api.Issue[]} issues
 * @param {Api.ScheduleStatus[]} schedules
 */
export function clusterProblems(overview, issues, schedules = []) {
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
      `This peer reaches ${voters(overview)}. Start or reconnect voters until a majority is up. Do not delete any storage.`,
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
  for (const { cause, severity, description, solution } of issues) {
    if (cause)
      report(
        severity === "warning" ? "warn" : "bad",
        withPeerNames(overview, description),
        solution.refactor ?? "",
      );
  }
  for (const { peer_id, up, slow, resources } of peers) {
    const faults = issues.filter((issue) => issue.peer_id === peer_id);
    const isExplained =
      isCutOff(issues, peer_id) || faults.some(({ severity }) => severity === "error");
    const name = peerName(overview, peer_id);
    const used = resources ? resources.disk_used_bytes / resources.disk_total_bytes : 0;
    if (!up && !isExplained)
      report(
        "warn",
        `Peer ${name} is down`,
        "Start it or check its network. If it is gone for good, drain it.",
      );
    if (up && slow)
      report(
        "warn",
        `Peer ${name} serves reads slowly`,
        "Reads prefer other replicas. Check its load, disk and network.",
      );
    if (used > DISK_WARNING && !faults.some(({ cause }) => cause?.startsWith("DISK_")))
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
  for (const { name, overdue, age_sec, last_error } of schedules) {
    if (overdue || last_error)
      report(
        "warn",
        overdue
          ? `Schedule ${name} has made no backup for ${duration(age_sec)}`
          : `The last backup of schedule ${name} failed`,
        last_error ??
          "Check that the cluster has a leader, and that a backup takes less than the interval.",
      );
  }
  return problems.toSorted((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
}
