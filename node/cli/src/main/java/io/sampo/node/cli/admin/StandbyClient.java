package io.sampo.node.cli.admin;

import io.sampo.cluster.api.standby.StandbyStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** A client for the endpoints that change a standby. */
public record StandbyClient(RestClient client) {
  /** Longer than the server takes to finish or abort a switchover. */
  private static final Duration SWITCHOVER_TIMEOUT = Duration.ofMinutes(4);

  public void follow(String remote, List<String> collections)
      throws AdminException, InterruptedException {
    client.put(
        "/standby", Map.of("remote", remote, "collections", collections), client.requestTimeout());
  }

  public void overwrite(String collection) throws AdminException, InterruptedException {
    client.post("/collections/" + RestClient.segment(collection) + "/standby/overwrite", Map.of());
  }

  public void switchOver() throws AdminException, InterruptedException {
    client.post("/standby/switchover", Map.of(), SWITCHOVER_TIMEOUT);
  }

  public void promote() throws AdminException, InterruptedException {
    client.post("/standby/promote", Map.of());
  }

  /** Polls until the remote has responded, and no collection is {@code pending}. */
  public StandbyReport await(Poller poller, Predicate<StandbyStatus.Copy> pending)
      throws AdminException, InterruptedException {
    while (true) {
      var report =
          poller
              .retry(() -> StandbyReport.read(client))
              .orElseThrow(() ->
                  new AdminException(
                      AdminException.Kind.ABORTED, "The cluster is no longer a standby"));
      var waiting = report.collections().stream().filter(pending).toList();
      if (report.error() == null && waiting.isEmpty()) {
        return report;
      }
      int total = report.collections().size();
      var error =
          Optional.ofNullable(report.error())
              .or(() ->
                  waiting.stream()
                      .map(StandbyStatus.Copy::error)
                      .filter(Objects::nonNull)
                      .findFirst());
      poller.report(
          new Progress(
              total - waiting.size(),
              total,
              error.orElseGet(
                  () -> "Waiting for %d of %d collections".formatted(waiting.size(), total))));
      poller.pause();
    }
  }
}
