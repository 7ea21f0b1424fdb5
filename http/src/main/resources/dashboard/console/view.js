import { can } from "../api/access.js";
import { resolve } from "../api/client.js";
import { addSample } from "../collections/empty.js";
import { SAMPLE_NAME } from "../collections/sample.js";
import { ask } from "../ui/dialog.js";
import { div, h, p, useMemo, useState, valueOf } from "../ui/dom.js";
import { suggestions } from "../ui/fields.js";
import { names } from "../ui/format.js";
import { asError, loaded, useGet } from "../ui/resource.js";
import { button, card, notice, pageHeader } from "../ui/widgets.js";
import { currentDraft, replaceRange, ScriptEditor } from "./editor.js";
import { EndpointList } from "./endpoint-list.js";
import { isDestructive } from "./endpoints.js";
import { EXAMPLES } from "./examples.js";
import { requestLine, useRun } from "./run.js";
import { blocksAt, COLLECTION_PLACEHOLDER, ScriptError, split, toCall } from "./script.js";
/** @import { Resource } from "../ui/resource.js" */
/** @import { Draft } from "./editor.js" */
/** @import { Call } from "./script.js" */

/** The page keeps every response of a run. */
const MAX_REQUESTS = 100;

/**
 * What was typed outlives the view, so that a look at another view does not lose it. It is never
 * stored, because it may contain a key. The collection has no default, so that a pasted write
 * cannot reach one that the user did not choose.
 */
let kept = { script: EXAMPLES, from: 0, to: 0, collection: "" };

/** @param {ViewProps} props */
export function ConsoleView({ overview }) {
  /** @type {Resource<Api.OpenApi>} */
  const api = useGet("/openapi.json");
  const [draft, setDraft] = useState(kept);
  const [mistake, setMistake] = useState("");
  const { start, responses } = useRun();
  /** @param {Partial<typeof kept>} changes */
  const change = (changes) => setDraft((kept = { ...kept, ...changes }));
  const { blocks } = useMemo(() => split(draft.script), [draft.script]);
  const [block, ...others] = blocksAt(blocks, draft.from, draft.to);
  const existing = overview.collections.map(({ name }) => name);

  /** @param {boolean} all */
  const run = (all) => {
    try {
      const calls = callsOf(currentDraft(), all, kept.collection);
      setMistake("");
      confirmed(calls, () => void start(calls));
    } catch (thrown) {
      setMistake(`Nothing was sent. ${pointOut(thrown)}`);
    }
  };
  return [
    pageHeader("Console", "Type REST requests, or paste them from Qdrant's documentation"),
    draft.script.includes(SAMPLE_NAME) &&
      !existing.includes(SAMPLE_NAME) &&
      notice(
        "busy",
        `The examples need the collection “${SAMPLE_NAME}”.`,
        can.manage() && button("Add a sample collection", addSample),
      ),
    div(
      "columns",
      card(
        "Requests",
        [
          button("Run all", () => run(true)),
          button(others.length ? "Run selected" : "Run", () => run(false), "primary"),
        ],
        mistake && notice("bad", mistake),
        draft.script.includes(COLLECTION_PLACEHOLDER) &&
          collectionField(draft.collection, existing, (collection) => change({ collection })),
        h(ScriptEditor, { api: api.data, draft, block, change, run }),
        p(
          "small muted",
          block && ["Ctrl+Enter runs ", h("code", null, requestLine(block))],
          block && (others.length ? ` and ${others.length} more. ` : ". "),
          "Tab reaches the completions.",
        ),
        loaded(api, "the API description", (data) => h(EndpointList, { api: data })),
      ),
      responses,
    ),
  ];
}

/**
 * Returns all requests or the selected ones. Throws if any of them has a mistake.
 * @param {Draft} draft
 * @param {boolean} all
 * @param {string} collection
 */
function callsOf({ script, from, to }, all, collection) {
  const { blocks, stray } = split(script);
  const chosen = all ? blocks : blocksAt(blocks, from, to);
  if (chosen.length === 0 || (stray >= 0 && chosen[0] === blocks[0]))
    throw new ScriptError(
      Math.max(stray, 0),
      "A request starts with a method and a path, such as GET /collections. Write the method in capitals.",
    );
  if (chosen.length > MAX_REQUESTS)
    throw new Error(`Run at most ${MAX_REQUESTS} requests at once.`);
  const calls = chosen.map((block) => toCall(block, collection, resolve("/")));
  // This throws what the browser would otherwise refuse only in the middle of the run.
  calls.forEach(({ target, headers }) => new Request(resolve(target), { headers }));
  return calls;
}

/**
 * Moves the cursor to a mistake, and describes it.
 * @param {unknown} thrown
 */
function pointOut(thrown) {
  if (!(thrown instanceof ScriptError)) return asError(thrown).message;
  replaceRange(thrown.offset, thrown.offset, "");
  const line = currentDraft().script.slice(0, thrown.offset).split("\n").length;
  return `Line ${line}: ${thrown.message}`;
}

/**
 * Proceeds at once, or after a confirmation if a request is destructive.
 * @param {Call[]} calls
 * @param {() => void} proceed
 */
function confirmed(calls, proceed) {
  const destructive = calls.filter(isDestructive).map(requestLine);
  if (destructive.length === 0) proceed();
  else
    ask({
      title: "Delete or replace data",
      text: `${names(destructive, 10)} may permanently delete or replace data.`,
      verb: "Send",
      destructive: true,
      run: async () => proceed(),
    });
}

/**
 * @param {string} value
 * @param {string[]} existing
 * @param {(collection: string) => void} change
 */
const collectionField = (value, existing, change) =>
  h(
    "label",
    { class: "picker" },
    h("span", { class: "muted" }, h("code", null, COLLECTION_PLACEHOLDER), " is"),
    h("input", {
      name: "collection",
      class: "grow",
      list: "collection-names",
      placeholder: "An existing or a new collection",
      autocomplete: "off",
      value,
      onInput: (event) => change(valueOf(event)),
    }),
    suggestions("collection-names", existing),
  );
