package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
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
        Route.withoutBody(
            RequiredAccess.ANY,
            "GET",
            "/issues",
            call -> {
              var issues =
                  upkeep.listIssues().stream()
                      .filter(issue -> isVisible(issue, call.rights()))
                      .toList();
              return RestResponseFactory.now(out -> QuotaAndIssueJsonCodec.issues(issues, out));
            }),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "DELETE",
            "/issues",
            _ -> RestResponseFactory.bool(upkeep.clearIssues())),
        Route.withoutBody(
            RequiredAccess.READ_ALL,
            "GET",
            "/quotas",
            _ -> {
              var status = upkeep.quotaStatus();
              return RestResponseFactory.later(
                  upkeep.peerUsage(),
                  (peers, out) -> QuotaAndIssueJsonCodec.quotas(status, peers, out));
            }),
        Route.withBody(RequiredAccess.MANAGE, "PUT", "/quotas", call -> change(upkeep, call)));
  }

  private static boolean isVisible(Issue issue, Rights rights) {
    var collection = issue.relatedCollection();
    return collection == null ? rights.isGlobal() : rights.sees(collection);
  }

  /** Updates the quotas and waits until this peer applies them, regardless of {@code wait}. */
  private static CompletionStage<RestResponse> change(UpkeepApi upkeep, RestCall call) {
    RequestParamParser.bool(call, "wait");
    var config = RequestBodyParser.read(call, QuotaAndIssueJsonCodec::quotas);
    return RestResponseFactory.bool(upkeep.setQuotas(config));
  }
}
