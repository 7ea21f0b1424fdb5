package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.access.Rights;
import io.sampo.cluster.upkeep.Issue;
import io.sampo.cluster.upkeep.Upkeep;
import io.sampo.http.json.UpkeepJson;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code /issues} and {@code /quotas} endpoints. */
public final class UpkeepRoutes {
  private UpkeepRoutes() {}

  public static List<Route> of(Upkeep upkeep) {
    return List.of(
        Route.bare(
            Access.ANY,
            "GET",
            "/issues",
            call -> {
              var issues =
                  upkeep.issues().list().stream()
                      .filter(issue -> isVisible(issue, call.rights()))
                      .toList();
              return Answers.now(out -> UpkeepJson.issues(issues, out));
            }),
        Route.bare(
            Access.MANAGE,
            "DELETE",
            "/issues",
            _ -> {
              upkeep.issues().clear();
              return Answers.now(out -> out.writeBoolean(true));
            }),
        Route.bare(
            Access.READ_ALL,
            "GET",
            "/quotas",
            _ -> {
              var status = upkeep.quotas().status();
              return Answers.later(
                  upkeep.peers().all(), (peers, out) -> UpkeepJson.quotas(status, peers, out));
            }),
        Route.withBody(Access.MANAGE, "PUT", "/quotas", call -> change(upkeep, call)));
  }

  private static boolean isVisible(Issue issue, Rights rights) {
    var collection = issue.relatedCollection();
    return collection == null ? rights.isGlobal() : rights.sees(collection);
  }

  /**
   * Updates the quotas. Always waits until this peer has applied them, whatever {@code wait} says.
   */
  private static CompletionStage<Answer> change(Upkeep upkeep, Call call) {
    Params.bool(call, "wait");
    var config = Bodies.read(call, UpkeepJson::quotas);
    return Answers.bool(upkeep.quotas().change(config));
  }
}
