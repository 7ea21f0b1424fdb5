package io.sampo.cluster.data.feed;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.cluster.data.read.RequestVectorValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a request for changes against its collection, the client's rights and strict mode. Blocks.
 */
record ChangesAdmission(Catalog catalog, Admission limits) {
  /**
   * Returns a request's cursor under the collection's name. Throws unless it belongs to this
   * collection, and the client may read its shard keys.
   */
  StreamCursor checkCursor(
      String collection, StreamCursor cursor, ChangesApi.Request request, Rights rights) {
    checkKeys(cursor, request);
    checkRights(collection, cursor.feed().keys(), rights);
    checkCollection(collection, cursor);
    return cursor.withName(collection);
  }

  /** Returns the shard keys that a new reader follows, or {@code null} for the whole collection. */
  @Nullable Set<ShardKey> selectKeys(String collection, ChangesApi.Request request, Rights rights) {
    var named = request.keys() == null ? null : new LinkedHashSet<>(request.keys());
    var keys = named == null ? rights.shardKeys(collection).orElse(null) : named;
    checkRights(collection, keys, rights);
    if (keys != null) {
      checkExist(resolve(collection), keys, named != null);
    }
    return keys;
  }

  /**
   * Counts the request against the rate limit as a scroll, and returns it with the limits of strict
   * mode applied.
   */
  ChangesApi.Request admit(CollectionEntry entry, ChangesApi.Request request) {
    checkRequest(entry, request);
    return limits.changes(entry, request);
  }

  CollectionEntry resolve(String collection) {
    return catalog.state().require(collection);
  }

  private static void checkRequest(CollectionEntry entry, ChangesApi.Request request) {
    if (entry.config().settings().changeRetention().isEmpty()) {
      throw badRequest(
          "collection `%s` has no change stream; set `sampo_changes` in its metadata, as in {\"retain_sec\": 3600}"
              .formatted(entry.name()));
    }
    // Only a reader's first request must name existing vectors, so that it can continue after one
    // of them is deleted.
    if (request.cursor() == null) {
      RequestVectorValidator.selected(entry.config().params(), request.vectors());
    }
  }

  /**
   * Throws if the request names a shard key that does not exist, which is probably a typing error.
   * Keys that come from an access token ({@code areNamed} is false) may be created later.
   */
  private static void checkExist(CollectionEntry entry, Set<ShardKey> keys, boolean areNamed) {
    if (keys.isEmpty()) {
      throw badRequest("`shard_key` names no key");
    }
    for (var key : keys) {
      if (!entry.isKeyed() || (areNamed && entry.key(key).isEmpty())) {
        throw RejectedException.notFound("Shard key %s not found".formatted(key.shown()));
      }
    }
  }

  private static void checkKeys(StreamCursor cursor, ChangesApi.Request request) {
    if (request.keys() != null && !Set.copyOf(request.keys()).equals(cursor.feed().keys())) {
      throw badRequest("the cursor follows other shard keys than `shard_key` names");
    }
  }

  /**
   * Throws unless the client may read these shard keys. Every request is checked, because a cursor
   * is no credential: a client could have built it, or got it from another.
   */
  private static void checkRights(String collection, @Nullable Set<ShardKey> keys, Rights rights) {
    var own = rights.shardKeys(collection).orElse(null);
    if (own != null && (keys == null || !own.containsAll(keys))) {
      var lacking =
          keys == null
              ? "all shard keys"
              : "shard key "
                  + keys.stream()
                      .filter(key -> !own.contains(key))
                      .findFirst()
                      .orElseThrow()
                      .shown();
      throw RejectedException.forbidden(
          "Access to %s of collection %s is required".formatted(lacking, collection));
    }
  }

  /**
   * Throws if the cursor belongs to another collection. That is a gap if the name may have passed
   * from the cursor's collection to this one, and otherwise the client's mistake.
   */
  void checkCollection(String collection, StreamCursor cursor) {
    var uuid = cursor.feed().collection();
    if (!resolve(collection).uuid().equals(uuid)) {
      // This peer's catalog may be older than the cursor, so wait for it. The wait times out if the
      // cursor comes from another cluster.
      ClusterFeed.awaitIndex(catalog, cursor.feed().index());
    }
    var entry = resolve(collection);
    if (!entry.uuid().equals(uuid)) {
      boolean isAlias = !entry.name().equals(collection);
      throw isAlias || collection.equals(cursor.name())
          ? ChangeStream.gone(
              "the cursor is of an earlier collection with this name, or of another cluster")
          : badRequest("the cursor belongs to another collection");
    }
  }
}
