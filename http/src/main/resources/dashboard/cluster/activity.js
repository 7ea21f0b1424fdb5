import { can } from "../api/access.js";
import { ask } from "../ui/dialog.js";
import { div, li, p, span, ul } from "../ui/dom.js";
import { bytes, duration, names, plural, words } from "../ui/format.js";
import { usePages } from "../ui/table.js";
import { bar, button, captioned, card } from "../ui/widgets.js";
import { changeShards } from "./actions.js";
import { peerName } from "./model.js";

/**
 * @typedef {object} Task
 * @property {string} collection
 * @property {string} title
 * @property {string} detail
 * @property {Api.Progress} progress
 * @property {object | false} abort
 */

/** @type {Record<string, string>} */
const RESHARDING_STAGES = {
  MigratingPoints: "step 1 of 4: migrating points",
  HandingOver: "step 2 of 4: handing over",
  ReadHashRingCommitted: "step 3 of 4: switching writes",
  WriteHashRingCommitted: "step 4 of 4: cleaning up, once all replicas respond",
  Aborting: "aborted: deleting the copies, once all replicas respond",
};

/**
 * Lists the running transfers and reshardings.
 * @param {{overview: Api.Overview}} props
 */
export function Activity({ overview }) {
  const [tasks, pages] = usePages(
    overview.collections.flatMap((each) => tasksOf(overview, each)),
    5,
  );
  return card(
    "Transfers and resharding",
    null,
    tasks.length ? ul("list", tasks.map(taskItem)) : p("muted", "No data is moving."),
    pages,
  );
}

/**
 * @param {Api.Overview} overview
 * @param {Api.Collection} collection
 */
function tasksOf(overview, { name, transfers, resharding }) {
  /** @type {Task[]} */
  const tasks = transfers
    .filter((each) => !resharding || each.to_shard_id == null)
    .map(({ shard_id, to_shard_id, from, to, sync, stage, progress }) => ({
      collection: name,
      title: `${sync ? "Copying" : "Moving"} shard ${shard_id} of ${name}`,
      detail: `${peerName(overview, from)} → ${peerName(overview, to)} · ${words(stage)}`,
      progress,
      abort: { abort_transfer: { shard_id, to_shard_id, from_peer_id: from, to_peer_id: to } },
    }));
  if (resharding) {
    const { direction, shard_id, shard_ids, stage, progress } = resharding;
    const shards = shard_ids ? `shards ${names(shard_ids.map(String), 8)}` : `shard ${shard_id}`;
    const step = RESHARDING_STAGES[stage] ?? words(stage);
    const migrating = stage === "MigratingPoints";
    tasks.unshift({
      collection: name,
      title: `Resharding ${name}`,
      detail: `${direction === "up" ? "Adding" : "Removing"} ${shards} · ${step}`,
      // The counts and the time left cover only the migration.
      progress: migrating ? progress : { elapsed_sec: progress.elapsed_sec },
      abort: migrating && { abort_resharding: {} },
    });
  }
  return tasks;
}

/** @param {Task} task */
function taskItem({ collection, title, detail, progress, abort }) {
  const { done, total, unit, eta_sec, elapsed_sec } = progress;
  const amount = unit === "bytes" ? bytes : (/** @type {number} */ value) => plural(value, "point");
  /** @param {object} command */
  const confirmAbort = (command) =>
    ask({
      title,
      text: "Aborting discards the progress. The source keeps its points.",
      verb: "Abort",
      destructive: true,
      run: () => changeShards(collection, command),
      done: "Aborted.",
    });
  return li(
    "stack tight",
    div(
      "split",
      captioned(title, detail),
      can.manage() && abort && button("Abort", () => confirmAbort(abort), "quiet danger"),
    ),
    bar(title, total ? (done ?? 0) / total : undefined),
    div(
      "row spread small muted",
      span("", total ? `${amount(done ?? 0)} of ${amount(total)}` : ""),
      eta_sec == null ? `running for ${duration(elapsed_sec)}` : `${duration(eta_sec)} left`,
    ),
  );
}
