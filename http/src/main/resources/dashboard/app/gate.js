import { loadAccess } from "../api/access.js";
import { ApiError, getCredential, setCredential } from "../api/client.js";
import { h, useLayoutEffect, useState } from "../ui/dom.js";
import { form, input, submitButton } from "../ui/fields.js";
import { loaded, useResource } from "../ui/resource.js";
import { notice } from "../ui/widgets.js";
import { restart } from "./router.js";
import { brand, Shell } from "./shell.js";
/** @import { Values } from "../ui/fields.js" */

/** How soon an expired or revoked credential leads back to the sign-in form. */
const ACCESS_POLL_MS = 15_000;

/** The server rejects tokens in Qdrant's words, which are meant for programs. */
const REJECTIONS = new Map([
  ["ExpiredSignature", "The token has expired."],
  ["ImmatureSignature", "The token is not valid yet."],
  ["InvalidSignature", "The token was signed with another key, or has been altered."],
]);

/** Shows the dashboard if the server accepts the credential, and the sign-in form if not. */
export function Gate() {
  const [attempts, setAttempts] = useState(0);
  const access = useResource(loadAccess, [attempts], ACCESS_POLL_MS);
  const { data, error } = access;
  const denied = error instanceof ApiError && [401, 403].includes(error.status);
  const hasEnded = denied && !!data;
  useLayoutEffect(() => {
    if (hasEnded) restart(); // Someone else may sign in next.
  }, [hasEnded]);
  if (data) return hasEnded ? null : h(Shell, null);

  /** @param {Values} value */
  const signIn = (value) => {
    setCredential(value("credential").trim());
    setAttempts(attempts + 1);
  };
  return h(
    "main",
    { class: "gate" },
    denied
      ? form(
          "card",
          signIn,
          brand(),
          h("h1", null, "Sign in"),
          // Other characters cannot be sent in a header.
          input(
            "API key or token",
            "credential",
            { type: "password", autofocus: true, pattern: "[ -ÿ]+" },
            "It is stored in this tab until you close it.",
          ),
          !!getCredential() && notice("bad", REJECTIONS.get(error.message) ?? error.message),
          submitButton("Sign in"),
        )
      : loaded(access, "the dashboard", () => null),
  );
}
