package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.junit.process.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the standby as the manual says. */
record Operator(Sites sites) {
  /** Lets the standby follow these names, or all collections if there are none. */
  void follow(List<String> names) {
    var body = Json.object("remote", sites.primary().name, "collections", names);
    sites.standby().call("PUT", "/standby", body.toString());
  }

  /** Lets the standby save what only it has, and follow all collections. Returns the folder. */
  Path exportAndFollow(String... options) {
    var folder = sites.folder.resolve("export");
    Shell.delete(folder);
    var command = new ArrayList<>(List.of("follow", sites.primary().name));
    command.addAll(List.of("--export", folder.toString()));
    command.addAll(List.of(options));
    var traits = new Traits(1, false, false, false, false, false, false);
    sites.standby().newLife("operator", traits).runCommand(command.toArray(String[]::new));
    return folder;
  }

  /** Swaps the roles as soon as the standby accepts that. The lives go on on the new primary. */
  void switchOver() {
    Waits.until(
        "a switchover is accepted",
        () -> {
          deleteStopped();
          var response = trySwitchover();
          return Waits.unless(response.isOk(), response.text());
        });
    sites.swapRoles();
    sites.lives.forEach(one -> one.goOn(sites.primary(), one.life().model));
  }

  /** Requires a switchover to be rejected, and to name a difference as the reason. */
  void awaitRejectedSwitchover() {
    Waits.until(
        "a switchover names a difference",
        () -> {
          var response = trySwitchover();
          if (response.isOk()) {
            throw new Violation("a switchover has revived deleted collections", response.text());
          }
          return Waits.unless(response.text().contains("what clients read"), response.text());
        });
  }

  private Response trySwitchover() {
    var response = sites.standby().post("/standby/switchover", "");
    Violation.require(response.status() != 500, "a switchover got 500", "%s", response.text());
    return response;
  }

  void awaitNoDifference() {
    Waits.until(
        "the standby reports no difference",
        () -> {
          deleteStopped();
          var differences = differences();
          return Waits.unless(differences.isEmpty(), differences);
        });
  }

  private JsonNode differences() {
    return sites.standby().standbyStatus.next().result().path("differences");
  }

  /** Deletes the standby's collections that the primary lacks, once it has reported them. */
  void deleteStopped() {
    Waits.until(
        "the standby has only the primary's collections",
        () -> {
          var extra = extraCollections();
          var reported = differences().findValuesAsText("name");
          extra.stream()
              .filter(reported::contains)
              .forEach(name -> sites.standby().delete("/collections/" + name));
          return Waits.unless(extra.isEmpty(), extra);
        });
  }

  /** Returns the collections that only the standby has. */
  List<String> extraCollections() {
    var extra = new ArrayList<>(collectionsOf(sites.standby()));
    extra.removeAll(collectionsOf(sites.primary()));
    return extra;
  }

  private static List<String> collectionsOf(Site site) {
    return site.read("/collections").findValuesAsText("name");
  }
}
