import { routeTo } from "../app/router.js";
import { welcome } from "../collections/empty.js";
import { useAssessment } from "../health/assessment.js";
import { div, h } from "../ui/dom.js";
import { bytes, count, plural, sum } from "../ui/format.js";
import { caveats } from "../ui/resource.js";
import { badge, link, pageHeader, stat } from "../ui/widgets.js";
import { Activity } from "./activity.js";
import { Balancer } from "./balancer.js";
import { Events } from "./events.js";
import { peerName, peersByZone, replicaCondition, replicasOf, voters } from "./model.js";
import { peerCard } from "./peers.js";
import { ShardMap } from "./shard-map.js";
import { Standby } from "./standby.js";
/** @import { Problem } from "../health/problems.js" */

/** @param {ViewProps} props */
export function ClusterView(props) {
  const { overview, isStale } = props;
  const { issues, standby, problems, isComplete } = useAssessment(props);
  return [
    pageHeader(
      "Cluster",
      overview.distributed
        ? `${isStale ? "As last" : "Live, as"} seen from ${peerName(overview, overview.peer_id)}`
        : "A single node, without replication",
      link(badge(...verdict(isStale ? [] : problems, isComplete)), routeTo("health")),
    ),
    overview.collections.length === 0 ? welcome() : totals(overview),
    standby.data?.role === "standby" &&
      div("stack", caveats(standby, "the standby"), h(Standby, { standby: standby.data })),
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

/**
 * @param {Problem[]} problems
 * @param {boolean} isComplete
 * @returns {[Tone, string]}
 */
function verdict(problems, isComplete) {
  if (problems[0]) return [problems[0].tone, plural(problems.length, "issue")];
  return isComplete ? ["good", "All shards are serving"] : ["plain", "State unknown"];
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
