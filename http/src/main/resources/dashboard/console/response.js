import { send } from "../api/client.js";
import { parseVerbatim, pretty } from "../api/json.js";
import { count } from "../ui/format.js";
import { asError } from "../ui/resource.js";
/** @import { Call } from "./script.js" */

/** @typedef {{tone: Tone, status: string, text: string, profile?: Api.Profile}} Outcome */

/** The console stops reading here, because a response may be a whole snapshot. */
const MAX_CHARACTERS = 2_000_000;

/** @param {Response} response */
async function readText(response) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  while (reader && text.length < MAX_CHARACTERS) {
    const { done, value } = await reader.read();
    if (done)
      return text && response.headers.get("content-type")?.includes("json")
        ? pretty(parseVerbatim(text))
        : text;
    text += value;
  }
  await reader?.cancel();
  return text;
}

/**
 * Returns the profile in the response to an explained request.
 * @param {string} text
 */
function profileOf(text) {
  try {
    /** @type {unknown} */
    const body = JSON.parse(text);
    return /** @type {{explain?: Api.Profile}} */ (body).explain;
  } catch {
    return undefined; // The response is not JSON, or was cut off.
  }
}

/**
 * Sends a request as it was typed, and describes the response or the failure.
 * @param {Call} call
 * @param {AbortSignal} signal
 * @returns {Promise<Outcome>}
 */
export async function execute({ method, target, headers, body }, signal) {
  const start = performance.now();
  try {
    const response = await send(method, target, body || undefined, signal, headers);
    const text = await readText(response);
    return {
      tone: response.ok ? "good" : "bad",
      status: `${response.status} · ${count(performance.now() - start)} ms`,
      text,
      profile: profileOf(text),
    };
  } catch (thrown) {
    if (signal.aborted)
      return { tone: "warn", status: "Stopped", text: "The server may still finish the request." };
    return { tone: "bad", status: "Failed", text: asError(thrown).message };
  }
}
