package io.sampo.storage.segment;

import io.sampo.storage.memory.MemoryMeter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeys;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.NestedEdit;
import io.sampo.storage.payload.PayloadEdit;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalView;
import io.sampo.storage.shard.ShardRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes changes inside payload values independent of what is there: one replica looks, and all of
 * them log whole keys. Changes of whole keys need no look.
 */
public final class NestedPayloads {
  /** The objects of one point's result, and its id in a set and two lists. */
  private static final int BYTES_PER_POINT = 192;

  /** For one payload, on a disk that hardly answers. */
  private static final Duration LONGEST = Duration.ofSeconds(60);

  private NestedPayloads() {}

  /** Whether these paths lead into values. */
  public static boolean isNested(List<JsonPath> keys) {
    return !keys.stream().allMatch(JsonPath::isSingleKey);
  }

  /** What merging into the object at {@code key} comes to for these points. */
  public static UpdateOperation set(
      LocalView view, List<PointId> ids, Payload payload, JsonPath key, Reservation memory) {
    PayloadEdit.checkDepth(payload, key); // a peer of an earlier build forwards without checking
    return resolved(view, ids, memory, old -> NestedEdit.set(old, payload, key));
  }

  /** What removing the values at these paths comes to for these points. */
  public static UpdateOperation delete(
      LocalView view, List<PointId> ids, List<JsonPath> keys, Reservation memory) {
    return resolved(view, ids, memory, old -> NestedEdit.delete(old, keys));
  }

  /** Ids that are not there stay, without keys, so that applying the operation names them. */
  private static UpdateOperation resolved(
      LocalView view, List<PointId> ids, Reservation memory, Function<Payload, NestedEdit> edit) {
    memory.grow((long) BYTES_PER_POINT * ids.size());
    var points = new ArrayList<PayloadKeys>(ids.size());
    var meter = new MemoryMeter(memory);
    for (var id : new LinkedHashSet<>(ids)) {
      var payload = payload(view, id);
      if (payload == null) {
        points.add(new PayloadKeys(id, Payload.EMPTY, List.of()));
        continue;
      }
      var edited = edit.apply(payload);
      meter.charge(edited.set().cbor().length);
      points.add(new PayloadKeys(id, edited.set(), edited.removed()));
    }
    return new UpdateOperation.PutPayloadKeys(points);
  }

  /** One at a time, since each may take megabytes. */
  private static @Nullable Payload payload(LocalView view, PointId id) {
    var request = new ShardRead.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.NONE);
    var found = view.readHere(request, Deadline.in("Reading payloads", LONGEST));
    return found.isEmpty() ? null : found.getFirst().payload();
  }
}
