import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { isCutOff } from "../health/problems.js";
import { ask, attempt } from "../ui/dialog.js";
import { div, h, p, span } from "../ui/dom.js";
import { bytes, count, duration, plural, rounded } from "../ui/format.js";
import { refresh } from "../ui/resource.js";
import { badge, bar, button, captioned, notice } from "../ui/widgets.js";
import { peerName, replicasOf, withPeerNames } from "./model.js";

/**
 * @param {Api.Overview} overview
 * @param {Api.Peer} peer
 * @param {Api.Issue[]} issues
 */
export function peerCard(overview, peer, issues) {
  const { peer_id: id, resources } = peer;
  const name = peerName(overview, id);
  const replicas = plural(
    overview.collections.flatMap(replicasOf).filter((each) => each.peer_id === id).length,
    "replica",
  );
  const faults = issues.filter((issue) => issue.peer_id === id);
  const tone = peer.ready === false || faults.length > 0 ? "warn" : "good";
  const facts = [
    replicas,
    resources && `${count(resources.requests_per_sec)} req/s`,
    peer.read_latency_sec != null && `reads ${rounded(1000 * peer.read_latency_sec, " ms")}`,
    resources && `up ${duration(resources.uptime_sec)}`,
  ];
  return h(
    "section",
    { key: id, class: "card peer", "aria-label": `Peer ${name}` },
    div(
      "row spread",
      h("h2", { class: `dot ${peer.up ? tone : "bad"}` }, name),
      div(
        "row",
        !peer.up && badge("bad", isCutOff(issues, id) ? "Unreachable" : "Down"),
        peer.ready === false && badge("warn", "Not ready"),
        peer.up && peer.slow && badge("warn", "Slow"),
        overview.distributed && [
          id === overview.leader && badge("busy", "Leader"),
          id === overview.coordinator && badge("plain", "Coordinator"),
        ],
        peer.listener && badge("plain", "Listener"),
        peer.draining && badge("warn", "Draining"),
      ),
    ),
    p(
      "small muted",
      [
        overview.distributed && (peer.voter ? "Voter" : "Learner"),
        peer.zone,
        peer.version && `API ${peer.version}`,
        id,
      ]
        .filter(Boolean)
        .join(" · "),
    ),
    faults.map(({ description, solution }) =>
      captioned(withPeerNames(overview, description), solution.refactor),
    ),
    resources
      ? gauges(resources)
      : p(
          "empty muted",
          peer.up ? "This peer has not reported its usage." : "This peer does not respond.",
        ),
    div(
      "row spread",
      span("small muted", facts.filter(Boolean).join(" · ")),
      can.manage() && overview.peers.length > 1 && drainButton(overview, peer, replicas),
    ),
  );
}

/** @param {Api.Resources} usage */
function gauges(usage) {
  /**
   * @param {string} label
   * @param {number} share
   * @param {string} text
   */
  const gauge = (label, share, text) => [
    span("muted", label),
    bar(label, share, share > 0.85 ? "warn" : "busy"),
    span("number", text),
  ];
  /**
   * @param {string} label
   * @param {number} used
   * @param {number} total
   */
  const space = (label, used, total) =>
    gauge(label, used / total, `${bytes(used)} / ${bytes(total)}`);
  const load = usage.cpu_load;
  return div(
    "gauges small",
    gauge(
      "CPU",
      load ?? 0,
      load == null ? "–" : `${count(100 * load)}% of ${plural(usage.cpus, "core")}`,
    ),
    space("Memory", usage.memory_used_bytes, usage.memory_total_bytes),
    space("Heap", usage.heap_used_bytes, usage.heap_max_bytes),
    space("Disk", usage.disk_used_bytes, usage.disk_total_bytes),
  );
}

/**
 * @param {Api.Overview} overview
 * @param {Api.Peer} peer
 * @param {string} replicas
 */
function drainButton(overview, peer, replicas) {
  const name = peerName(overview, peer.peer_id);
  const target = path`/cluster/peer/${peer.peer_id}`;
  const cancel = () => attempt(() => request("DELETE", `${target}/drain`).then(refresh));
  const drain = () =>
    ask({
      title: `Drain ${name}`,
      text: `This moves ${replicas} to other peers, then removes ${name} from the cluster.`,
      fields:
        peer.peer_id === overview.peer_id &&
        notice(
          "warn",
          "This peer serves the dashboard that you are using. Afterwards, open that of another peer.",
        ),
      verb: "Drain and remove",
      destructive: true,
      run: () => request("DELETE", `${target}?drain=true&timeout=1`),
      done: `Draining ${name}.`,
    });
  return peer.draining ? button("Cancel drain", cancel, "quiet") : button("Drain", drain, "quiet");
}
