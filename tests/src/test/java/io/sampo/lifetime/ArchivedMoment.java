package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A moment that a site's archive has listed, with the state that it must restore. */
record ArchivedMoment(Site site, String collection, Instant time, Model model) {
  static ArchivedMoment mark(Site site, Life life) {
    var time = Moments.mark(life);
    life.client.note("# the archive has " + time);
    return new ArchivedMoment(site, life.collection, time, life.model);
  }

  Request restoreAs(String target) {
    return Route.RESTORE_MOMENT
        .at()
        .members("collection", collection, "at", time.toString(), "as", target);
  }

  /** Requires the archive to repair itself, and never to restore a wrong state meanwhile. */
  static ArchivedMoment awaitRestorable(Site site, SiteLife owner) {
    var last = new AtomicReference<ArchivedMoment>();
    Waits.until(
        "the archive restores a new moment",
        () -> {
          var moment = mark(site, owner.life());
          last.set(moment);
          return Waits.unless(moment.checkClaim(owner), moment.collection());
        });
    return Objects.requireNonNull(last.get());
  }

  /** Restores the moment, which must succeed unless a step has damaged the store. */
  void check(SiteLife owner) {
    if (site.hasDamagedStore) {
      checkClaim(owner);
    } else {
      tryRestore(owner).require(200);
    }
  }

  /** Restores the moment, and returns whether that has succeeded. A failure must show. */
  private boolean checkClaim(SiteLife owner) {
    var response = tryRestore(owner);
    if (response.status() != 200) {
      Waits.until(
          "an archive reports the moment that it cannot restore",
          () -> Waits.unless(hasError() || !isListed(), response.text()));
    }
    return response.status() == 200;
  }

  /** Returns the response to a restore. If that has succeeded, it must have restored the model. */
  private Response tryRestore(SiteLife owner) {
    var copy = owner.lifeOn(site, model);
    copy.collection = copy.newName();
    copy.alias = null;
    var response = owner.life().client.attempt(restoreAs(copy.collection));
    if (response.status() == 200) {
      SiteLife.checking("a restored moment", copy::check);
    }
    if (copy.exists(copy.collection)) {
      copy.abandon();
    }
    return response;
  }

  private boolean hasError() {
    return own(site.call("GET", "/archives/status"))
        .anyMatch(status -> status.has("error") || status.has("damage"));
  }

  private boolean isListed() {
    return own(site.servers.archives.get(() -> site.call("GET", "/archives")))
        .flatMap(archive -> archive.path("ranges").valueStream())
        .anyMatch(
            range ->
                !Instant.parse(range.path("from").asText()).isAfter(time)
                    && !Instant.parse(range.path("to").asText()).isBefore(time));
  }

  private Stream<JsonNode> own(JsonNode all) {
    return all.valueStream().filter(one -> one.path("collection").asText().equals(collection));
  }
}
