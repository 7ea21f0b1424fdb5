package io.sampo.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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

  /**
   * One collection, in a state of {@code GET /standby}.
   *
   * @param unsent present once a diverged collection can be exported; not printed
   */
  public record Copy(
      String name,
      String state,
      @Nullable Double lagSec,
      long copiedPoints,
      @Nullable String error,
      @JsonIgnore JsonNode unsent) {
    public boolean is(String wanted) {
      return state.equals(wanted);
    }
  }

  /** A difference of {@code GET /standby}. It needs an operator if it has a remedy. */
  public record Difference(String kind, String name, String description, @Nullable String remedy) {}

  /** Reads the report; empty for a primary, or a server without standbys. */
  public static Optional<StandbyReport> read(RestClient client)
      throws AdminException, InterruptedException {
    JsonNode json;
    try {
      json = client.get("/standby");
    } catch (AdminException e) {
      if (e.kind() != AdminException.Kind.BAD_RESPONSE
          && e.kind() != AdminException.Kind.NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
    return json.has("remote")
        ? Optional.of(
            new StandbyReport(
                json.path("remote").asText(),
                json.path("switching").asBoolean(),
                json.path("error").textValue(),
                json.path("collections").valueStream().map(StandbyReport::copy).toList(),
                json.path("differences").valueStream().map(StandbyReport::difference).toList(),
                json.path("own_collections").valueStream().map(JsonNode::asText).toList()))
        : Optional.empty();
  }

  private static Copy copy(JsonNode json) {
    return new Copy(
        json.path("name").asText(),
        json.path("state").asText(),
        json.has("lag_sec") ? json.path("lag_sec").asDouble() : null,
        json.path("copied_points").asLong(),
        json.path("error").textValue(),
        json.path("unsent"));
  }

  private static Difference difference(JsonNode json) {
    return new Difference(
        json.path("kind").asText(),
        json.path("name").asText(),
        json.path("description").asText(),
        json.path("remedy").textValue());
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

  /** There are no differences before the remote has responded, and in a server of 0.3.0. */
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
