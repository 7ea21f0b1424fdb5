import { path } from "../api/client.js";
import { div, p } from "../ui/dom.js";
import { plural, sum, words } from "../ui/format.js";
import { loaded, useGet } from "../ui/resource.js";
import { bar, captioned, card } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */

/**
 * Returns the innermost stage that is running.
 * @param {Api.Stage} stage
 * @returns {Api.Stage}
 */
function runningStage(stage) {
  const child = stage.children?.find((each) => each.started_at && !each.finished_at);
  return child ? runningStage(child) : stage;
}

/** @param {{name: string}} props */
export function Optimizer({ name }) {
  /** @type {Resource<Api.Optimizations>} */
  const resource = useGet(path`/collections/${name}/optimizations`, 3000);
  return card(
    "Optimizer",
    null,
    loaded(resource, "optimizations", ({ running, summary }) => [
      running.map(({ optimizer, segments, progress }) => {
        const { name: stage, done = 0, total } = runningStage(progress);
        const points = plural(
          sum(segments, (each) => each.points_count),
          "point",
        );
        return div(
          "stack tight",
          captioned(`Optimizing ${points}`, `${words(optimizer)} · ${words(stage)}`),
          bar(optimizer, total ? done / total : undefined),
        );
      }),
      p(
        "muted",
        summary.queued_optimizations > 0
          ? `Queued: ${plural(summary.queued_optimizations, "optimization")} of ${plural(summary.queued_points, "point")}.`
          : "No merge or index build is waiting.",
      ),
    ]),
  );
}
