// Loading and polling of server data, with its loading and error states.
import { can } from "../api/access.js";
import { onWarning, request } from "../api/client.js";
import { div, h, useEffect, useState } from "./dom.js";
import { button, notice } from "./widgets.js";

/**
 * The latest data with their time and the server's warnings, and the error if the latest attempt
 * failed.
 * @template T
 * @typedef {{data?: T, time?: Date, warnings?: string[], error?: Error}} Resource
 */

const LOAD_TIMEOUT_MS = 120_000;
const POLL_TIMEOUT_MS = 30_000;
/** A poll pauses at least this many times as long as it took, so a slow server gets fewer. */
const BACKOFF_FACTOR = 3;
const changes = new EventTarget();

/** Reloads everything on the page. */
export const refresh = () => void changes.dispatchEvent(new Event("change"));

/** @param {unknown} thrown */
export const asError = (thrown) => (thrown instanceof Error ? thrown : new Error(String(thrown)));

/**
 * Loads data when `inputs` change, on refresh(), and at an interval while the tab is visible.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {unknown[]} inputs compared as JSON
 * @param {number} [intervalMs]
 * @returns {Resource<T>}
 */
export function useResource(load, inputs, intervalMs) {
  const key = JSON.stringify(inputs);
  const [state, setState] = useState(/** @type {Resource<T> & {key?: string}} */ ({}));
  useEffect(() => {
    let running = new AbortController();
    let timer = 0;
    const cancel = () => {
      running.abort();
      clearTimeout(timer);
    };
    /** @param {number} delayMs */
    const schedule = (delayMs) => {
      timer = setTimeout(() => (document.hidden ? schedule(delayMs) : run()), delayMs);
    };
    const run = async () => {
      cancel();
      running = new AbortController();
      const { signal } = running;
      const timeout = AbortSignal.timeout(intervalMs ? POLL_TIMEOUT_MS : LOAD_TIMEOUT_MS);
      const start = performance.now();
      const limited = AbortSignal.any([signal, timeout]);
      /** @type {Set<string>} */
      const warnings = new Set();
      onWarning((warning) => warnings.add(warning), limited);
      const outcome = await load(limited).then(
        (data) => ({ data, time: new Date(), warnings: [...warnings], error: undefined }),
        (thrown) => ({ error: asError(thrown) }),
      );
      if (signal.aborted) return;
      setState((old) => ({ ...(old.key === key && old), key, ...outcome }));
      const backoff = Math.min(BACKOFF_FACTOR * (performance.now() - start), POLL_TIMEOUT_MS);
      if (intervalMs) schedule(Math.max(intervalMs, backoff));
    };
    void run();
    changes.addEventListener("change", run);
    return () => {
      cancel();
      changes.removeEventListener("change", run);
    };
  }, [key]);
  return state.key === key ? state : {};
}

/**
 * @template T
 * @param {string} target
 * @param {number} [intervalMs]
 * @returns {Resource<T>}
 */
export function useGet(target, intervalMs) {
  return useResource((signal) => request("GET", target, undefined, signal), [target], intervalMs);
}

/**
 * Polls a list that needs global access. It is empty for other credentials.
 * @template T
 * @param {string} target
 * @param {number} intervalMs
 * @param {unknown[]} inputs the list is loaded again when they change
 * @returns {Resource<T[]>}
 */
export const useGlobalList = (target, intervalMs, inputs = []) =>
  useResource(
    (signal) => (can.readAll() ? request("GET", target, undefined, signal) : Promise.resolve([])),
    inputs,
    intervalMs,
  );

/**
 * Says why data are missing, out of date or incomplete, if they are.
 * @param {Resource<unknown>} resource
 * @param {string} what
 * @returns {Child}
 */
export function caveats({ data, time, warnings = [], error }, what) {
  const since = time ? ` This page shows the state of ${time.toLocaleTimeString()}.` : "";
  return [
    error &&
      div(
        data ? "stale" : "",
        notice(
          "bad",
          `Cannot ${data ? "update" : "load"} ${what}. ${error.message.replace(/\.?$/, ".")}${since}`,
          button("Retry", refresh),
        ),
      ),
    warnings.map((warning) => notice("warn", warning)),
  ];
}

/**
 * Renders the data with their caveats, or says that they are loading.
 * @template T
 * @param {Resource<T>} resource
 * @param {string} what
 * @param {(data: T) => Child} content
 * @returns {Child}
 */
export function loaded(resource, what, content) {
  const { data, error } = resource;
  return [
    caveats(resource, what),
    data
      ? content(data)
      : !error && h("p", { class: "loading", role: "status" }, `Loading ${what}…`),
  ];
}
