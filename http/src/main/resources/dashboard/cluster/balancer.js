import { can } from "../api/access.js";
import { request } from "../api/client.js";
import { asText } from "../api/json.js";
import { ask } from "../ui/dialog.js";
import { li, p, ul } from "../ui/dom.js";
import { loaded, useGet } from "../ui/resource.js";
import { usePages } from "../ui/table.js";
import { badge, button, captioned, card, notice, segmented } from "../ui/widgets.js";
import { changeShards } from "./actions.js";
import { peerName, withPeerNames } from "./model.js";
/** @import { Resource } from "../ui/resource.js" */

const MODES = { off: "Off", plan: "Propose", on: "Automatic" };

/** @type {Record<string, string>} */
const EFFECTS = {
  off: "No moves or splits are proposed or made. Lost replicas are still rebuilt.",
  plan: "Moves and splits are proposed here, and made only when you run them.",
  on: "Shards move by themselves, and split above the size limit if one is set. Replicas beyond the replication factor are dropped.",
};

/**
 * Shows the balancer's mode and its plan.
 * @param {{overview: Api.Overview}} props
 */
export function Balancer({ overview }) {
  /** @type {Resource<Api.Plan>} */
  const plan = useGet("/cluster/plan", 10_000);
  const [steps, pages] = usePages(plan.data?.steps ?? [], 5);
  const mode = plan.data?.auto;
  return card(
    "Balancer",
    mode &&
      (can.manage()
        ? segmented("Balancing", MODES, mode, switchMode)
        : badge("plain", MODES[mode])),
    plan.data?.draining?.map(
      ({ peer_id, error }) =>
        error &&
        notice(
          "warn",
          `The drain of ${peerName(overview, peer_id)} waits: ${withPeerNames(overview, error)}`,
        ),
    ),
    loaded(plan, "the plan", ({ auto }) =>
      steps.length
        ? ul(
            "list",
            steps.map((step) => stepItem(overview, step)),
          )
        : p("muted", `Nothing is planned. ${EFFECTS[auto]}`),
    ),
    pages,
  );
}

/** @param {string} auto */
function switchMode(auto) {
  ask({
    title: "Switch balancing",
    text: EFFECTS[auto],
    verb: "Switch",
    run: () => request("PUT", "/cluster/plan", { auto }),
  });
}

/**
 * @param {Api.Overview} overview
 * @param {Api.Step} step
 */
function stepItem(overview, { action, collection, why, automatic, ...command }) {
  const shard = `shard ${command.shard_id} of ${collection}`;
  const route = `from ${peerName(overview, command.from_peer_id)} to ${peerName(overview, command.to_peer_id)}`;
  const peer = peerName(overview, command.peer_id);
  const key = command.shard_key == null ? "" : `key ${asText(command.shard_key)} of `;
  const title = {
    move_shard: `Move ${shard} ${route}`,
    replicate_shard: `Copy ${shard} ${route}`,
    drop_replica: `Drop ${shard} from ${peer}`,
    remove_peer: `Remove ${peer}`,
    start_resharding: `Split ${key}${collection} into ${command.shard_number} shards`,
  }[action];
  const reason = `Reason: ${withPeerNames(overview, why)}`;
  /** @param {string} name */
  const run = (name) =>
    ask({
      title,
      text: reason,
      verb: "Run",
      destructive: action === "drop_replica",
      run: () => changeShards(name, { [action]: command }),
    });
  return li(
    "split",
    captioned(title, reason),
    automatic
      ? badge("busy", "Automatic")
      : can.manage() && collection && button("Run", () => run(collection)),
  );
}
