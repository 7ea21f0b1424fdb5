package io.sampo.node.cli.admin;

import io.sampo.cluster.api.standby.StandbyStatus.Copy;
import io.sampo.cluster.api.standby.StandbyStatus.Difference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A standby's link to its source. The component names are keys of {@code sampo status --json}.
 *
 * @param error why the remote cannot be followed now
 * @param ownCollections the writable collections that the remote lacks
 */
public record StandbyReport(
    String remote,
    boolean switching,
    @Nullable String error,
    List<Copy> collections,
    List<Difference> differences,
    List<String> ownCollections) {
  /** The threshold of the SampoStandbyLagging alert. */
  private static final double MAX_LAG_SECONDS = 60;

  /** Reads the report; empty for a primary. */
  public static Optional<StandbyReport> read(RestClient client) {
    var status = client.get("/standby");
    return status.hasNonNull("remote")
        ? Optional.of(client.bind(status, StandbyReport.class))
        : Optional.empty();
  }

  /** Polls until the remote has responded, and no collection is {@code pending}. */
  public static StandbyReport await(RestClient client, Poller poller, Predicate<Copy> pending) {
    while (true) {
      var report =
          poller
              .retry(() -> read(client))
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
              .or(() -> waiting.stream().map(Copy::error).filter(Objects::nonNull).findFirst());
      poller.report(
          new Progress(
              total - waiting.size(),
              total,
              error.orElseGet(
                  () -> "Waiting for %d of %d collections".formatted(waiting.size(), total))));
      poller.pause();
    }
  }

  /** Describes the differences that the collections' states do not show. */
  public List<String> otherDifferences() {
    return differences.stream()
        .filter(difference -> !difference.kind().equals("collection"))
        .map(difference -> difference.description() + ".")
        .toList();
  }

  public List<Copy> in(String... states) {
    return collections.stream().filter(copy -> List.of(states).contains(copy.state())).toList();
  }

  /** Returns the report on these collections, or on all if there is none. */
  StandbyReport about(List<String> names) {
    Predicate<String> named = name -> names.isEmpty() || names.contains(name);
    return new StandbyReport(
        remote,
        switching,
        error,
        collections.stream().filter(copy -> named.test(copy.name())).toList(),
        differences.stream().filter(difference -> named.test(difference.name())).toList(),
        ownCollections.stream().filter(named).toList());
  }

  List<ClusterReport.Problem> problems() {
    var problems = new ArrayList<ClusterReport.Problem>();
    if (error != null) {
      problems.add(
          new ClusterReport.Problem(
              Health.DEGRADED,
              error,
              "Check the link to '%s'. If that cluster is lost, run 'sampo promote'"
                  .formatted(remote)));
    }
    var explained = new HashSet<String>();
    for (var difference : differences) {
      var remedy = difference.remedy();
      if (remedy != null) {
        problems.add(new ClusterReport.Problem(Health.DEGRADED, difference.description(), remedy));
        if (difference.kind().equals("collection")) {
          explained.add(difference.name());
        }
      }
    }
    collections.stream()
        .filter(copy -> !explained.contains(copy.name()))
        .forEach(copy -> problem(copy).ifPresent(problems::add));
    return problems;
  }

  /** There are no differences before the remote has responded. */
  private Optional<ClusterReport.Problem> problem(Copy copy) {
    if (copy.is("diverged")) {
      return degraded(
          copy,
          "may have writes that '%s' lacks".formatted(remote),
          "Run 'sampo follow %s --export DIR' to save them".formatted(remote));
    }
    if (copy.is("conflict")) {
      return degraded(
          copy,
          "is not the one that '%s' has".formatted(remote),
          "Delete it, or run 'sampo follow %s --export DIR --overwrite'".formatted(remote));
    }
    if (copy.is("stopped")) {
      return degraded(
          copy, "has lost its source", "Delete it, or keep its points with 'sampo fork'");
    }
    if (copy.error() != null && error == null) {
      return degraded(copy, "reports: " + copy.error(), "See 'sampo status' on both clusters");
    }
    return copy.is("following") && copy.lagSec() != null && copy.lagSec() > MAX_LAG_SECONDS
        ? degraded(
            copy,
            "is %d s behind its source".formatted(Math.round(copy.lagSec())),
            "Check the link's bandwidth, and the load of this cluster")
        : Optional.empty();
  }

  private static Optional<ClusterReport.Problem> degraded(Copy copy, String what, String advice) {
    return Optional.of(
        new ClusterReport.Problem(
            Health.DEGRADED, "Collection '%s' %s".formatted(copy.name(), what), advice));
  }
}
