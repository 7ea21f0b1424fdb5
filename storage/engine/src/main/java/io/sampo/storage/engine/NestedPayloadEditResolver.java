package io.sampo.storage.engine;

import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.payload.TopLevelPayloadDiff;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves nested payload edits into writes of whole top-level keys. One replica reads the current
 * payloads, so the logged operation has the same effect on every replica.
 */
public final class NestedPayloadEditResolver {
  /**
   * Heap overhead per edited point, for the result objects and for the set and two lists that hold
   * the point's id.
   */
  private static final int BYTES_PER_POINT = 192;

  /** Timeout for reading one payload, generous enough for a very slow disk. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

  private NestedPayloadEditResolver() {}

  /** Returns true if any path goes below a top-level key. */
  public static boolean isNested(List<JsonPath> keys) {
    return !keys.stream().allMatch(JsonPath::isSingleKey);
  }

  /** Turns setting {@code payload} at the nested {@code key} into writes of top-level keys. */
  public static UpdateOperation set(
      LocalShardReader view, List<PointId> ids, Payload payload, JsonPath key, Reservation memory) {
    return resolved(view, ids, memory, (_, old) -> TopLevelPayloadDiff.set(old, payload, key));
  }

  /** Turns deleting the nested {@code keys} into writes of whole top-level payload keys. */
  public static UpdateOperation delete(
      LocalShardReader view, List<PointId> ids, List<JsonPath> keys, Reservation memory) {
    return resolved(view, ids, memory, (_, old) -> TopLevelPayloadDiff.delete(old, keys));
  }

  /**
   * Turns a removal from payloads into writes of top-level keys. The points that are not {@code
   * visible} have expired, and keep their value at {@code expiryField}, or they would never expire.
   */
  public static UpdateOperation keepExpired(
      LocalShardReader stored,
      List<PointId> ids,
      List<PointId> visible,
      JsonPath expiryField,
      UnaryOperator<Payload> removal,
      Reservation memory) {
    var unexpired = new HashSet<>(visible);
    return resolved(
        stored,
        ids,
        memory,
        (id, old) -> {
          var edited = removal.apply(old);
          return TopLevelPayloadDiff.between(
              old,
              unexpired.contains(id) ? edited : PayloadEditor.restore(edited, old, expiryField));
        });
  }

  /** Runs {@code edit} on each point's payload and returns the resulting top-level key writes. */
  private static UpdateOperation resolved(
      LocalShardReader view,
      List<PointId> ids,
      Reservation memory,
      BiFunction<PointId, Payload, TopLevelPayloadDiff> edit) {
    memory.grow((long) BYTES_PER_POINT * ids.size());
    var points = new ArrayList<PayloadKeyEdit>(ids.size());
    var meter = new AllocationTracker(memory);
    for (var id : new LinkedHashSet<>(ids)) {
      var payload = payload(view, id);
      if (payload == null) {
        points.add(new PayloadKeyEdit(id, Payload.EMPTY, List.of()));
        continue;
      }
      var edited = edit.apply(id, payload);
      meter.charge(edited.set().cbor().length);
      points.add(new PayloadKeyEdit(id, edited.set(), edited.removed()));
    }
    return new UpdateOperation.PutPayloadKeys(points);
  }

  /** Reads a single payload. Payloads are not batched because each may take megabytes. */
  private static @Nullable Payload payload(LocalShardReader view, PointId id) {
    var request =
        new ShardReadRequest.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.NONE);
    var found = view.readSync(request, Deadline.in("Reading payloads", READ_TIMEOUT));
    return found.isEmpty() ? null : found.getFirst().payload();
  }
}
