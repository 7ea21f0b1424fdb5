// Sends a script's requests in order, and shows their responses.
import { Code } from "../ui/code.js";
import { div, h, p, useRef, useState } from "../ui/dom.js";
import { plural } from "../ui/format.js";
import { timeline } from "../ui/profile.js";
import { badge, button, card, notice } from "../ui/widgets.js";
import { execute } from "./response.js";
/** @import { Outcome } from "./response.js" */
/** @import { Call } from "./script.js" */

/** @typedef {{calls: Call[], outcomes: Outcome[], running: boolean}} Run */

/** @param {{method: string, target: string}} call */
export const requestLine = ({ method, target }) => `${method} ${target}`;

/** Returns a function that starts a run in place of the last one, and the responses so far. */
export function useRun() {
  const [run, setRun] = useState(/** @type {Run | null} */ (null));
  const latest = useRef(new AbortController());
  /** @param {Call[]} calls */
  const start = async (calls) => {
    latest.current.abort();
    const own = (latest.current = new AbortController());
    /** @type {Outcome[]} */
    const outcomes = [];
    for (const call of calls) {
      setRun({ calls, outcomes, running: true });
      const outcome = await execute(call, own.signal);
      if (latest.current !== own) return;
      outcomes.push(outcome);
      if (outcome.tone !== "good") break; // Later requests may rely on this one.
    }
    setRun({ calls, outcomes, running: false });
  };
  return { start, responses: responses(run, () => latest.current.abort()) };
}

/**
 * @param {Run | null} run
 * @param {() => void} stop
 */
function responses(run, stop) {
  if (!run) return card("Responses", null, p("muted", "Nothing has been sent yet."));
  const { calls, outcomes, running } = run;
  const unsent = running ? 0 : calls.length - outcomes.length;
  return card(
    "Responses",
    running && button("Stop", stop),
    unsent > 0 &&
      notice(
        "warn",
        `Stopped at request ${outcomes.length}. Not sent: ${plural(unsent, "request")}.`,
      ),
    calls
      .slice(0, outcomes.length + Number(running))
      .map((call, i) => response(call, outcomes[i], calls.length > 1)),
  );
}

/**
 * @param {Call} call
 * @param {Outcome | undefined} outcome undefined while the request is under way
 * @param {boolean} compact
 */
const response = (call, outcome, compact) =>
  div(
    `stack tight response ${compact ? "compact" : ""}`,
    div(
      "split",
      h("code", null, requestLine(call)),
      outcome ? badge(outcome.tone, outcome.status) : badge("busy", "Waiting…"),
    ),
    outcome?.profile && timeline(outcome.profile),
    outcome && h(Code, { text: outcome.text }),
  );
