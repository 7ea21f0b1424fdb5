// What is wrong with the cluster, according to every endpoint that can tell.
import { archiveProblems, useArchives } from "../backups/changes.js";
import { restoreProblems, useRestores } from "../backups/restores.js";
import { useSchedules } from "../backups/schedules.js";
import { withPeerNames } from "../cluster/model.js";
import { standbyProblems, useStandby } from "../cluster/standby.js";
import { useGet, useGlobalList } from "../ui/resource.js";
import { clusterProblems } from "./problems.js";
/** @import { Resource } from "../ui/resource.js" */
/** @import { Problem } from "./problems.js" */

/** Listing backups reads the descriptors of all. */
const BACKUPS_POLL_MS = 60_000;

/**
 * Polls for problems. A source that fails or warns is one too, so that an empty list means that
 * all is well, once `isComplete` is true.
 * @param {ViewProps} props
 */
export function useAssessment({ overview, isStale }) {
  /** @type {Resource<{issues: Api.Issue[]}>} */
  const reported = useGet("/issues", 5000);
  const schedules = useSchedules();
  const standby = useStandby();
  const archives = useArchives();
  const restores = useRestores();
  const backups = useGlobalList(
    "/backups",
    BACKUPS_POLL_MS,
    overview.peers.map((peer) => peer.up),
  );
  const sources = Object.entries({
    issues: reported,
    schedules,
    standby,
    archives,
    restores,
    backups,
  });
  const issues = reported.data?.issues ?? [];
  return {
    issues,
    standby,
    isComplete: !isStale && sources.every(([, { time }]) => time),
    problems: [
      ...restoreProblems(restores.data),
      ...clusterProblems(overview, issues, schedules.data),
      ...standbyProblems(standby.data),
      ...archiveProblems(archives.data),
      ...sources.flatMap(([what, resource]) => sourceProblems(overview, what, resource)),
    ],
  };
}

/**
 * @param {Api.Overview} overview
 * @param {string} what
 * @param {Resource<unknown>} resource
 * @returns {Problem[]}
 */
function sourceProblems(overview, what, { error, warnings = [] }) {
  if (error) return [{ tone: "warn", title: `Cannot check the ${what}`, advice: error.message }];
  return warnings.map((warning) => ({
    tone: "warn",
    title: `The list of ${what} is incomplete`,
    advice: withPeerNames(overview, warning),
  }));
}
