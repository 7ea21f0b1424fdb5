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
const segments = (target) => target.replace(/^\/|\?.*/g, "").split("/");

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
 * Fills a path template with the values that were typed, or else with the given collection.
 * @param {string} template
 * @param {string} text
 * @param {string | undefined} collection
 */
export function fillTemplate(template, text, collection) {
  const typed = text.startsWith("/") ? segments(text) : [];
  const filled = segments(template)
    .map((part, i) => (part.startsWith("{") && typed[i]) || part)
    .join("/");
  return `/${collection ? filled.replace("{collection_name}", encodeURIComponent(collection)) : filled}`;
}

/**
 * Returns whether a request deletes or restores data, judging by its path and its commands.
 * @param {string} method
 * @param {string} target
 * @param {string} body
 */
export const isDestructive = (method, target, body) =>
  method === "DELETE" ||
  (method !== "GET" &&
    (/\/(delete|clear|cleanup|restore|recover\w*)\/?(\?|$)/.test(target) ||
      /"(delete|clear|drop)(_\w+)?"\s*:/.test(body)));
