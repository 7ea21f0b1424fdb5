// Routes are in the URL's fragment, so the server and proxies need no rewriting.
import { useLayoutEffect, useState } from "../ui/dom.js";

/**
 * @param {string} view
 * @param {Record<string, string>} params empty ones are left out
 */
export function routeTo(view, params = {}) {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => value));
  return `#/${view}${query.size ? "?" : ""}${query.toString()}`;
}

/**
 * @param {string} view
 * @param {Record<string, string>} [params]
 */
export function navigate(view, params) {
  location.hash = routeTo(view, params);
}

/** Loads the current view anew, which drops all that was typed or shown, also from the URL. */
export function restart() {
  history.replaceState(null, "", location.href.replace(/(#[^?]*)\?.*/, "$1"));
  location.reload();
}

export function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  const [, view, query] = /^#\/(\w*)(.*)/.exec(hash) ?? [];
  return { view, params: new URLSearchParams(query) };
}
