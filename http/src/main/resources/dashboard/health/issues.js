import { can } from "../api/access.js";
import { request } from "../api/client.js";
import { pretty } from "../api/json.js";
import { archiveProblems, useArchives } from "../backups/changes.js";
import { useSchedules } from "../backups/schedules.js";
import { withPeerNames } from "../cluster/model.js";
import { standbyProblems, useStandby } from "../cluster/standby.js";
import { Code } from "../ui/code.js";
import { ask } from "../ui/dialog.js";
import { div, h, li, p, ul } from "../ui/dom.js";
import { loaded } from "../ui/resource.js";
import { usePages } from "../ui/table.js";
import { button, captioned, card } from "../ui/widgets.js";
import { clusterProblems, useIssues } from "./problems.js";
/** @import { Problem } from "./problems.js" */

/**
 * Lists the cluster's problems and the issues that this peer reports, each with a remedy.
 * @param {{overview: Api.Overview}} props
 */
export function Issues({ overview }) {
  const resource = useIssues();
  const issues = resource.data?.issues ?? [];
  const reported = issues.filter(({ cause }) => !cause).map((issue) => asProblem(overview, issue));
  const schedules = useSchedules().data;
  const found = [
    ...clusterProblems(overview, issues, schedules),
    ...standbyProblems(useStandby().data),
    ...archiveProblems(useArchives().data),
  ];
  const [problems, pages] = usePages([...found, ...reported], 10);
  const items = problems.map(({ tone, title, advice, action }) =>
    li("split", div(`dot ${tone}`, captioned(title, advice)), action),
  );
  return card(
    "Issues",
    null,
    items.length > 0 && ul("list", items),
    loaded(
      resource,
      "issues",
      () => items.length === 0 && p("dot good", "Nothing needs attention."),
    ),
    pages,
  );
}

/**
 * @param {Api.Overview} overview
 * @param {Api.Issue} issue
 * @returns {Problem}
 */
function asProblem(
  overview,
  { description, solution: { immediate, refactor = "" }, related_collection = "" },
) {
  const title = withPeerNames(overview, description);
  if (!immediate) return { tone: "warn", title, advice: refactor };
  const { method, uri, body } = immediate.action;
  const fix = () =>
    ask({
      title: immediate.message,
      text: `${method} ${uri}`,
      fields: h(Code, { text: pretty(body ?? {}) }),
      verb: "Apply",
      run: () => request(method, uri, body),
      done: "The fix was applied.",
    });
  return {
    tone: "warn",
    title,
    advice: immediate.message,
    action: can.changeCollection(related_collection) && button("Fix", fix),
  };
}
