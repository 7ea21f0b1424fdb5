package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/** The standby's copy of one life's collection. */
record StandbyCopy(Site standby, SiteLife owner) {
  private static final double NANOS_PER_SECOND = 1e9;

  /** Covers the rounding of the lag, and of the clock from which it is computed. */
  private static final double MARGIN_SECONDS = 0.01;

  /** Waits until the status says that the copy has all writes. */
  void awaitInSync() {
    long now = System.nanoTime();
    Waits.until(
        "the standby is in sync",
        () -> {
          var status = standby.status();
          return Waits.unless(isInSyncSince(status, now), describe(status));
        });
  }

  /** Like {@link #awaitInSync}, after which the copy must equal the model. */
  void awaitEqual() {
    awaitInSync();
    var life = owner.life();
    if (life.alias != null) {
      var aliases = "/collections/" + life.collection + "/aliases";
      Waits.until(
          "the standby has an alias",
          () -> Waits.unless(!standby.call("GET", aliases).path("aliases").isEmpty(), aliases));
    }
    check("a standby that is in sync", life.model);
  }

  /** Requires the copy to equal the model, or the status to say that it may not. */
  void checkClaim() {
    long now = System.nanoTime();
    if (isInSyncSince(statusAfter(now), now)) {
      check("a standby that is in sync", owner.life().model);
    }
  }

  /**
   * Waits until the standby has noticed that its source has returned from one state to an earlier
   * one. It may follow on only if that loses no point.
   */
  void awaitRollback(LostWrites lost) {
    long now = System.nanoTime();
    Waits.until(
        "the standby has noticed a rollback",
        () -> {
          var status = standby.status();
          return Waits.unless(isDiverged(status) || isInSyncSince(status, now), describe(status));
        });
    if (isDiverged(standby.status())) {
      check("a diverged standby", lost.life().model);
    } else {
      Violation.requireEqual("a standby has discarded lost writes", lost.places(), List.of());
    }
  }

  /** Requires the status to name a collection of the life that only the standby has. */
  void requireStopped(String collection) {
    var state = find(statusAfter(System.nanoTime()), collection).path("state").asText();
    Violation.requireEqual("a collection that the primary lacks is not reported", state, "stopped");
  }

  private JsonNode statusAfter(long nanos) {
    Waits.until("the status is new", () -> Waits.unless(askedAt(standby.status()) > nanos, nanos));
    return standby.status();
  }

  private void check(String what, Model model) {
    var copy = owner.lifeOn(standby, model);
    SiteLife.checking(what, copy::check);
  }

  private boolean isInSyncSince(JsonNode status, long nanos) {
    var own = find(status);
    double lag = own.path("lag_sec").asDouble(Double.MAX_VALUE) + MARGIN_SECONDS;
    return own.path("state").asText().equals("following")
        && lag < (askedAt(status) - nanos) / NANOS_PER_SECOND;
  }

  private boolean isDiverged(JsonNode status) {
    return find(status).path("state").asText().equals("diverged");
  }

  private static long askedAt(JsonNode status) {
    return status.path("asked_nanos").asLong();
  }

  private JsonNode find(JsonNode status) {
    return find(status, owner.life().collection);
  }

  private static JsonNode find(JsonNode status, String collection) {
    return status
        .at("/link/collections")
        .valueStream()
        .filter(copy -> copy.path("name").asText().equals(collection))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private String describe(JsonNode status) {
    return find(status) + " " + status.at("/link/error").asText();
  }
}
