// The only module that talks to the server.
import { isObject, parse } from "./json.js";

/** The API's base URL. It is relative, so that it includes the path prefix of a proxy. */
const ROOT = new URL("../../", import.meta.url).href;
const CREDENTIAL = `sampo.credential:${ROOT}`;

/** A response with an error status. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * Stores the key or token for this tab. An empty one signs out.
 * @param {string} credential
 */
export const setCredential = (credential) => sessionStorage.setItem(CREDENTIAL, credential);

export const getCredential = () => sessionStorage.getItem(CREDENTIAL) ?? "";

/**
 * A template tag that percent-encodes the values in a path.
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} values
 */
export const path = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));

/** @param {string} target */
export function resolve(target) {
  // Browsers collapse dot segments, which would send the request and the key to another resource.
  if (/^[^?]*[/\\](\.|%2e){1,2}([/\\?#]|$)/i.test(`/${target}`.replace(/\s/g, ""))) {
    throw new Error('A browser cannot request a path that has "." or ".." as a segment.');
  }
  return ROOT + target.replace(/^\//, "");
}

/**
 * Sends a request and returns the response, whatever its status.
 * @param {string} method
 * @param {string} target
 * @param {string | FormData} [body]
 * @param {AbortSignal} [signal]
 * @param {HeadersInit} [extraHeaders] a key or token among them replaces the stored one
 */
export async function send(method, target, body, signal, extraHeaders) {
  const headers = new Headers(extraHeaders);
  if (getCredential() && !headers.has("api-key") && !headers.has("authorization"))
    headers.set("api-key", getCredential());
  if (typeof body === "string") headers.set("content-type", "application/json");
  return fetch(resolve(target), { method, headers, body, signal, cache: "no-store" }).catch(() => {
    throw new Error("The server does not respond.");
  });
}

/**
 * Throws the server's error message unless the request succeeded.
 * @param {Response} response
 */
export async function checked(response) {
  if (response.ok) return response;
  const type = response.headers.get("content-type") ?? "";
  const text = await response.text();
  const body = type.includes("json") && parse(text);
  const message =
    isObject(body) && isObject(body.status)
      ? String(body.status.error)
      : !type.includes("html") && text; // A proxy may send a whole error page.
  throw new ApiError(response.status, message || `The server returned status ${response.status}.`);
}

/** @type {WeakMap<AbortSignal, (warning: string) => void>} */
const warningHandlers = new WeakMap();

/** @type {(warning: string) => void} */
let defaultWarningHandler = reportError;

/**
 * Sets who shows the server's warnings: of the requests with this signal, or else of all others.
 * @param {(warning: string) => void} handler
 * @param {AbortSignal} [signal]
 */
export function onWarning(handler, signal) {
  if (signal) warningHandlers.set(signal, handler);
  else defaultWarningHandler = handler;
}

/** @param {Api.Envelope} envelope */
const warningsOf = ({ warnings = [], result }) => [
  ...warnings,
  ...[...Map.groupBy(result?.omitted_shards ?? [], (shard) => shard.collection)].map(
    ([collection, shards]) =>
      `The snapshot lacks these shards of “${collection}”: ${shards.map((shard) => shard.shard_id).join(", ")}.`,
  ),
];

/**
 * Sends a request, reports its warnings, and returns its `result`, or the whole body if that has no
 * envelope.
 * @template [T=unknown]
 * @param {string} method
 * @param {string} target
 * @param {unknown} [body]
 * @param {AbortSignal} [signal]
 * @param {{parser?: typeof parse, headers?: HeadersInit}} options
 * @returns {Promise<T>}
 */
export async function request(method, target, body, signal, { parser = parse, headers } = {}) {
  const encoded = body instanceof FormData ? body : JSON.stringify(body);
  const response = await checked(await send(method, target, encoded, signal, headers));
  const json = parser(await response.text());
  if (!isObject(json) || !("result" in json)) return /** @type {T} */ (json);
  const warn = (signal && warningHandlers.get(signal)) ?? defaultWarningHandler;
  for (const warning of warningsOf(/** @type {Api.Envelope} */ (json))) warn(warning);
  return /** @type {T} */ (json.result);
}

/** @param {string} target */
export const fetchFile = async (target) => (await checked(await send("GET", target))).blob();

/**
 * Saves a file. A link cannot carry a key, so with one the file passes through a blob.
 * @param {string} target
 * @param {string} name
 */
export async function download(target, name) {
  const href = getCredential() ? URL.createObjectURL(await fetchFile(target)) : resolve(target);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
