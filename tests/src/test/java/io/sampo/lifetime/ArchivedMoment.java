package io.sampo.lifetime;

import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import java.time.Instant;

/** A moment in a site's archive, with the state that it must restore. */
record ArchivedMoment(Site site, String collection, Instant time, Model model) {
  /** Waits until the status says that the present state can be restored, and returns a moment. */
  static ArchivedMoment mark(Site site, Life life) {
    site.archiveStatus.await(
        "the archive is up to date",
        status -> {
          var own = Json.where(status.result(), "collection", life.collection).toList();
          return Waits.unless(
              own.stream().anyMatch(one -> status.isRecent(one.path("age_sec"))), own);
        });
    var time = Instant.ofEpochMilli(System.currentTimeMillis());
    Waits.pause(Saves.MOMENT_MARGIN);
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
    return Waits.until(
        "the archive restores a new moment",
        () -> mark(site, owner.life()),
        moment -> Waits.unless(moment.checkClaim(owner), moment.collection()));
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
  boolean checkClaim(SiteLife owner) {
    var response = tryRestore(owner);
    if (response.status() != 200) {
      Waits.until(
          "an archive reports the moment that it cannot restore",
          () ->
              Waits.unless(
                  hasError() && (!isListed() || tryRestore(owner).status() == 200),
                  response.text()));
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
    return Json.where(site.archiveStatus.next().result(), "collection", collection)
        .anyMatch(status -> status.has("error") || status.has("damage"));
  }

  private boolean isListed() {
    return Json.where(
            site.servers.archives.get(() -> site.read("/archives")), "collection", collection)
        .flatMap(archive -> archive.path("ranges").valueStream())
        .anyMatch(range ->
            !Instant.parse(range.path("from").asText()).isAfter(time)
                && !Instant.parse(range.path("to").asText()).isBefore(time));
  }
}
