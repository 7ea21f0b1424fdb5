import { can } from "../api/access.js";
import { getCredential, request } from "../api/client.js";
import { pretty } from "../api/json.js";
import { Code } from "../ui/code.js";
import { toast } from "../ui/dialog.js";
import { div, h, p, useState } from "../ui/dom.js";
import { loaded, useResource } from "../ui/resource.js";
import { button, card, empty, notice, pageHeader } from "../ui/widgets.js";
import { TokenForm } from "./form.js";
import { isToken } from "./jwt.js";
/** @import { Issued } from "./form.js" */

/** Loads the server's settings for tokens, if the credential has full access. */
export const useTokenSettings = () =>
  useResource(
    async (signal) => {
      /** @type {{app: Api.TokenSettings}} */
      const { app } = can.manage()
        ? await request("GET", "/telemetry", undefined, signal)
        : { app: {} };
      return app;
    },
    [can.manage()],
  );

/** @param {ViewProps} props */
export function TokensView({ overview }) {
  const settings = useTokenSettings();
  const [issued, show] = useState(/** @type {Issued | null} */ (null));
  return [
    pageHeader("Tokens", "Credentials with limited rights, which clients send in place of a key"),
    loaded(settings, "the settings", ({ jwt_rbac }) => {
      const reason = obstacle(!!jwt_rbac);
      return reason
        ? div("card", reason)
        : div("columns", h(TokenForm, { overview, show }), tokenCard(issued));
    }),
  ];
}

/**
 * Explains why no token can be made, if that is so.
 * @param {boolean} enabled
 */
function obstacle(enabled) {
  if (!enabled)
    return empty("Tokens are off", "Set service.api_key and service.jwt_rbac: true on every peer.");
  return (
    isToken(getCredential()) &&
    empty("A token cannot sign another token", "Sign out, and sign in with the API key.")
  );
}

/** @param {Issued | null} issued */
function tokenCard(issued) {
  if (!issued) return card("Token", null, p("muted", "The token will appear here."));
  const { token, claims, warnings } = issued;
  const expiry = claims.exp
    ? `It expires on ${new Date(claims.exp * 1000).toLocaleString()}.`
    : "It never expires.";
  return card(
    "Token",
    button("Copy", copyToken),
    warnings.map((warning) => notice("warn", warning)),
    h("textarea", {
      id: "token",
      "aria-label": "Signed token",
      readOnly: true,
      rows: 5,
      value: token,
    }),
    p("muted", `${expiry} It is not stored anywhere, so copy it now.`),
    h(Code, { text: pretty(claims) }),
  );
}

/** Copies through the selection, because `navigator.clipboard` is missing over plain HTTP. */
function copyToken() {
  /** @type {HTMLTextAreaElement} */ (document.getElementById("token")).select();
  if (document.execCommand("copy")) toast("good", "The token was copied.");
  else toast("warn", "The token is selected. Copy it with the keyboard.");
}
