package io.sampo.cluster.data.feed;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.cluster.data.read.RequestVectorValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a request for changes against its collection, the client's rights and strict mode. Blocks.
 */
record ChangesAdmission(Catalog catalog, Admission limits) {
  /** Returns the request's cursor, once it is known to be of this collection and client. */
  StreamCursor checkCursor(
      String collection, String text, ChangesApi.Request request, Rights rights) {
    var cursor = StreamCursor.decode(text);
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

  /** Charges the request like a scroll, and returns it within the limits of strict mode. */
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
    // A reader goes on after one of its vectors is deleted.
    if (request.cursor() == null) {
      RequestVectorValidator.selected(entry.config().params(), request.vectors());
    }
  }

  /** A token may name keys that are created later, but a request must not hide a typing error. */
  private static void checkExist(CollectionEntry entry, Set<ShardKey> keys, boolean areNamed) {
    if (keys.isEmpty()) {
      throw badRequest("`shard_key` names no key");
    }
    for (var key : keys) {
      if (!entry.isKeyed() || (areNamed && entry.key(key).isEmpty())) {
        throw new RejectedException(
            new Rejection.NotFound("Shard key %s not found".formatted(key.shown())));
      }
    }
  }

  private static void checkKeys(StreamCursor cursor, ChangesApi.Request request) {
    if (request.keys() != null && !Set.copyOf(request.keys()).equals(cursor.feed().keys())) {
      throw badRequest("the cursor follows other shard keys than `shard_key` names");
    }
  }

  /** The keys of a cursor are not secret, so they are checked at every request. */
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
      throw new RejectedException(
          new Rejection.Forbidden(
              "Access to %s of collection %s is required".formatted(lacking, collection)));
    }
  }

  /** A request that has worked gets a gap when its name passes to another collection. */
  private void checkCollection(String collection, StreamCursor cursor) {
    var uuid = cursor.feed().collection();
    if (!resolve(collection).uuid().equals(uuid)) {
      // This peer may lag. The index of another cluster's cursor never comes.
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

  private static RejectedException badRequest(String what) {
    return new RejectedException(new Rejection.BadRequest(what));
  }
}
