package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.now;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.UpkeepApi;
import io.sampo.http.json.response.QuotaAndIssueJsonCodec;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code /issues} and {@code /quotas} endpoints. */
public final class QuotaAndIssueRoutes {
  private QuotaAndIssueRoutes() {}

  public static List<Route> of(UpkeepApi upkeep) {
    return List.of(
        Route.get(
            ANY,
            "/issues",
            call -> {
              var issues =
                  upkeep.listIssues().stream()
                      .filter(issue -> isVisible(issue, call.rights()))
                      .toList();
              return now(out -> QuotaAndIssueJsonCodec.issues(issues, out));
            }),
        Route.withoutBody(MANAGE, "DELETE", "/issues", _ -> bool(upkeep.clearIssues())),
        Route.get(
            READ_ALL,
            "/quotas",
            _ -> {
              var status = upkeep.quotaStatus();
              return later(
                  upkeep.peerUsage(),
                  (peers, out) -> QuotaAndIssueJsonCodec.quotas(status, peers, out));
            }),
        Route.withBody(MANAGE, "PUT", "/quotas", call -> change(upkeep, call)));
  }

  private static boolean isVisible(Issue issue, Rights rights) {
    var collection = issue.collection();
    return collection == null ? rights.isGlobal() : rights.sees(collection);
  }

  /** Updates the quotas and waits until this peer applies them, regardless of {@code wait}. */
  private static CompletionStage<RestResponse> change(UpkeepApi upkeep, RestCall call) {
    call.bool("wait");
    var config = call.body(QuotaAndIssueJsonCodec::quotas);
    return bool(upkeep.setQuotas(config));
  }
}
