package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;

/** The standby's copy of one life's collection. */
record StandbyCopy(Site standby, SiteLife owner) {
  /** Waits until the status says that the copy has all writes. */
  void awaitInSync() {
    standby.standbyStatus.await(
        "the standby is in sync", status -> Waits.unless(isInSync(status), describe(status)));
  }

  /** Like {@link #awaitInSync}, after which the copy must equal the model. */
  void awaitEqual() {
    awaitInSync();
    var life = owner.life();
    if (life.alias != null) {
      var aliases = "/collections/" + life.collection + "/aliases";
      Waits.until(
          "the standby has an alias",
          () -> Waits.unless(!standby.read(aliases).path("aliases").isEmpty(), aliases));
    }
    check("a standby that is in sync", life.model);
  }

  /** Requires the copy to equal the model, or its lag to reach back to the cut of the link. */
  void checkClaim(long cutNanos) {
    if (isInSync(standby.standbyStatus.nextSince(cutNanos))) {
      check("a standby that is in sync", owner.life().model);
    }
  }

  /**
   * Waits until the standby has noticed that its source has returned to an earlier state. It may
   * follow on only if that loses no point.
   */
  void awaitRollback(LostWrites lost) {
    var noticed =
        standby.standbyStatus.await(
            "the standby has noticed a rollback",
            status -> Waits.unless(isDiverged(status) || isInSync(status), describe(status)));
    if (isDiverged(noticed)) {
      check("a diverged standby", lost.life().model);
    } else {
      Violation.requireEqual("a standby has discarded lost writes", lost.places(), List.of());
    }
  }

  /** Requires the status to name another collection of the life, which only the standby has. */
  void requireStopped(String collection) {
    var state = find(standby.standbyStatus.next(), collection).path("state").asText();
    Violation.requireEqual("a collection that the primary lacks is not reported", state, "stopped");
  }

  private void check(String what, Model model) {
    var copy = owner.lifeOn(standby, model);
    SiteLife.checking(what, copy::check);
  }

  private boolean isInSync(Status.Reading status) {
    var own = find(status, owner.life().collection);
    return own.path("state").asText().equals("following") && status.isRecent(own.path("lag_sec"));
  }

  private boolean isDiverged(Status.Reading status) {
    return find(status, owner.life().collection).path("state").asText().equals("diverged");
  }

  private static JsonNode find(Status.Reading status, String collection) {
    var copies = Json.where(status.result().path("collections"), "name", collection);
    return copies.findFirst().orElse(MissingNode.getInstance());
  }

  private String describe(Status.Reading status) {
    var own = find(status, owner.life().collection);
    return (own.isMissingNode() ? "it does not list " + owner.life().collection : own.toString())
        + " "
        + status.result().path("error").asText();
  }
}
