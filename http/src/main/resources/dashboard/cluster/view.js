import { routeTo } from "../app/router.js";
import { archiveProblems, useArchives } from "../backups/changes.js";
import { useSchedules } from "../backups/schedules.js";
import { welcome } from "../collections/empty.js";
import { clusterProblems, useIssues } from "../health/problems.js";
import { div, h } from "../ui/dom.js";
import { bytes, count, plural, sum } from "../ui/format.js";
import { badge, link, pageHeader, stat } from "../ui/widgets.js";
import { Activity } from "./activity.js";
import { Balancer } from "./balancer.js";
import { Events } from "./events.js";
import { peerName, peersByZone, replicaCondition, replicasOf, voters } from "./model.js";
import { peerCard } from "./peers.js";
import { ShardMap } from "./shard-map.js";
import { Standby, standbyProblems, useStandby } from "./standby.js";
/** @import { Problem } from "../health/problems.js" */

/** @param {ViewProps} props */
export function ClusterView({ overview }) {
  const standby = useStandby().data;
  const issues = useIssues().data?.issues ?? [];
  const problems = [
    ...clusterProblems(overview, issues, useSchedules().data),
    ...standbyProblems(standby),
    ...archiveProblems(useArchives().data),
  ];
  return [
    pageHeader(
      "Cluster",
      overview.distributed
        ? `Live, as seen from ${peerName(overview, overview.peer_id)}`
        : "A single node, without replication",
      verdict(problems),
    ),
    overview.collections.length === 0 ? welcome() : totals(overview),
    standby?.role === "standby" && h(Standby, { standby }),
    div(
      "peers",
      peersByZone(overview).map((peer) => peerCard(overview, peer, issues)),
    ),
    overview.collections.length > 0 && h(ShardMap, { overview }),
    div(
      "columns",
      overview.distributed && div("stack", h(Activity, { overview }), h(Balancer, { overview })),
      h(Events, { overview }),
    ),
  ];
}

/** @param {Problem[]} problems */
function verdict(problems) {
  return link(
    problems[0]
      ? badge(problems[0].tone, plural(problems.length, "issue"))
      : badge("good", "All shards are serving"),
    routeTo("health"),
  );
}

/** @param {Api.Overview} overview */
function totals(overview) {
  const { peers, collections } = overview;
  const replicas = collections.flatMap(replicasOf);
  const active = replicas.filter((replica) => replicaCondition(overview, replica).tone === "good");
  const closed = replicas.filter((replica) => replica.closed).length;
  const ready = peers.filter((peer) => peer.up && peer.ready !== false);
  const zones = new Set(peers.flatMap((peer) => peer.zone || []));
  return div(
    "stats",
    stat("Peers up", `${ready.length} / ${peers.length}`, [
      overview.distributed && `${voters(overview)} · `,
      zones.size ? plural(zones.size, "zone") : "no zones are set",
    ]),
    stat(
      "Active replicas",
      `${count(active.length)} / ${count(replicas.length)}`,
      `of ${plural(
        sum(collections, (each) => each.shards.length),
        "shard",
      )}${closed ? `, ${count(closed)} closed while idle` : ""}`,
    ),
    stat(
      "Points",
      count(sum(collections, (each) => each.points_count)),
      `in ${plural(collections.length, "collection")}`,
    ),
    stat("Data", bytes(sum(replicas, (each) => each.size_bytes ?? 0)), "with replication"),
  );
}
