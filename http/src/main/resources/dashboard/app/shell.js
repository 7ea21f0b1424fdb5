// The navigation, and the overview that all views share.
import { can, describeAccess } from "../api/access.js";
import { setCredential } from "../api/client.js";
import { BackupsView } from "../backups/view.js";
import { removedPeer } from "../cluster/removed.js";
import { ClusterView } from "../cluster/view.js";
import { CollectionsView } from "../collections/view.js";
import { ConsoleView } from "../console/view.js";
import { HealthView } from "../health/view.js";
import { PointsView } from "../points/view.js";
import { TokensView, useTokenSettings } from "../tokens/view.js";
import { div, h, p, useErrorBoundary, useLayoutEffect } from "../ui/dom.js";
import { icon } from "../ui/icons.js";
import { asError, loaded, useGet } from "../ui/resource.js";
import { button, notice } from "../ui/widgets.js";
import { restart, routeTo, useRoute } from "./router.js";
import { toggleTheme } from "./theme.js";
/** @import { Resource } from "../ui/resource.js" */

const OVERVIEW_POLL_MS = 1500;
const COLLECTIONS = /** @type {const} */ ({
  id: "collections",
  title: "Collections",
  component: CollectionsView,
});
const VIEWS = /** @type {const} */ ([
  { id: "cluster", title: "Cluster", component: ClusterView },
  COLLECTIONS,
  { id: "points", title: "Points", component: PointsView },
  { id: "backups", title: "Backups", component: BackupsView },
  { id: "health", title: "Health", component: HealthView },
  { id: "console", title: "Console", component: ConsoleView },
  { id: "tokens", title: "Tokens", component: TokensView },
]);

export const brand = () => div("brand", h("img", { src: "logo.svg", alt: "" }), "Sampo");

function signOut() {
  setCredential("");
  restart();
}

export function Shell() {
  const { view, params } = useRoute();
  /** @type {Resource<Api.Overview>} */
  const resource = useGet("/cluster/overview", OVERVIEW_POLL_MS);
  const [failure, reset] = useErrorBoundary(reportError);
  const offersTokens = !useTokenSettings().data?.hide_jwt_dashboard && can.manage();
  const offered = VIEWS.filter(
    ({ id }) => (id !== "cluster" || can.readAll()) && (id !== "tokens" || offersTokens),
  );
  const wanted = view || (resource.data && (resource.data.distributed ? "cluster" : "collections"));
  const current = offered.find(({ id }) => id === wanted) ?? COLLECTIONS;
  const collection = params.get("collection") ?? "";
  useLayoutEffect(() => {
    document.title = `${current.title} · Sampo`;
    document.querySelector("main")?.focus();
    scrollTo(0, 0);
    reset();
  }, [current]);

  const links = offered.map(({ id, title }) =>
    h(
      "a",
      {
        href: routeTo(id, id === "collections" ? {} : { collection }),
        "aria-current": !!wanted && id === current.id && "page",
      },
      icon(id),
      title,
    ),
  );
  return div(
    "shell",
    h(
      "aside",
      null,
      brand(),
      h("nav", null, links),
      h(
        "footer",
        null,
        button([icon("theme"), "Theme"], toggleTheme, "quiet"),
        can.signOut() && button([icon("exit"), "Sign out"], signOut, "quiet"),
        p("small muted", describeAccess()),
      ),
    ),
    h(
      "main",
      { class: "stack", tabIndex: -1 },
      failure
        ? notice("bad", `This view failed: ${asError(failure).message}`, button("Retry", reset))
        : loaded(resource, "the cluster's state", (overview) =>
            overview.removed
              ? removedPeer(overview.removed.remaining_peers)
              : h(current.component, { overview, isStale: !!resource.error, params }),
          ),
    ),
  );
}
