// The endpoints of the OpenAPI description, as pure functions.

/** @typedef {{method: string, template: string, summary: string, body?: Api.Schema}} Endpoint */

export const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE"];

/**
 * @param {Api.OpenApi} api
 * @returns {Endpoint[]}
 */
export const endpointsOf = (api) =>
  Object.entries(api.paths).flatMap(([template, operations]) =>
    METHODS.flatMap((method) => {
      const operation = operations[method.toLowerCase()];
      return operation
        ? {
            method,
            template,
            summary: operation.summary,
            body: operation.requestBody?.content["application/json"]?.schema,
          }
        : [];
    }),
  );

/** @param {string} target */
const segments = (target) => target.replace(/^(\w+:\/\/[^/]*)?\/|\?.*/g, "").split("/");

/**
 * Finds the endpoint that a request would reach.
 * @param {Endpoint[]} endpoints
 * @param {string} method
 * @param {string} target
 */
export function findEndpoint(endpoints, method, target) {
  const typed = segments(target);
  return endpoints.find((endpoint) => {
    const parts = segments(endpoint.template);
    return (
      endpoint.method === method &&
      parts.length === typed.length &&
      parts.every((part, i) => part.startsWith("{") || part === typed[i])
    );
  });
}

/**
 * Lists the endpoints that continue a path, or that mention all the typed words.
 * @param {Endpoint[]} endpoints
 * @param {string} text
 */
export function suggestEndpoints(endpoints, text) {
  return endpoints.filter(({ template, summary }) => {
    const parts = segments(template);
    return text.startsWith("/")
      ? segments(text).every((typed, i) => parts[i]?.startsWith("{") || parts[i]?.startsWith(typed))
      : text
          .toLowerCase()
          .split(" ")
          .every((word) => `${template} ${summary}`.toLowerCase().includes(word));
  });
}

/**
 * Lists the paths that continue a typed one, and keep the values that it has.
 * @param {Endpoint[]} endpoints
 * @param {string} method
 * @param {string} target
 */
export function completePath(endpoints, method, target) {
  const typed = segments(target);
  /** @param {Endpoint} endpoint */
  const filled = ({ template }) =>
    `/${segments(template)
      .map((part, i) => (part.startsWith("{") && typed[i]) || part)
      .join("/")}`;
  return suggestEndpoints(endpoints, `/${typed.join("/")}`)
    .filter((endpoint) => endpoint.method === method)
    .map(filled)
    .filter((path) => path.length > target.length);
}

const DESTRUCTIVE_PATH =
  /\/(delete|clear|cleanup|restore|recover\w*|upload|promote|salvage|overwrite)$/;

/**
 * Returns whether a request deletes or replaces data, or changes all points that match a filter,
 * judging by its path and its commands.
 * @param {{method: string, target: string, body: string}} call
 */
export function isDestructive({ method, target, body }) {
  const path = target.replace(/\/?([?#].*)?$/, "");
  if (method === "GET") return false;
  return (
    method === "DELETE" ||
    DESTRUCTIVE_PATH.test(path) ||
    /"(delete|clear|drop|overwrite)(_\w+)?"\s*:/.test(body) ||
    (method === "PUT" && path.endsWith("/points/payload")) ||
    (/\/points\/(payload|batch)$/.test(path) && /"filter"\s*:/.test(body))
  );
}
