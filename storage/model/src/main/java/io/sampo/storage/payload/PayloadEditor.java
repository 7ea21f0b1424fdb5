package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Payload edits, each of which returns a new payload. Overwriting needs no method: the new payload
 * is stored unchanged, including nulls.
 */
public final class PayloadEditor {
  private PayloadEditor() {}

  /**
   * Merges the changes into the payload, or into the object at {@code key}. A member replaces the
   * one of the same name, and null removes it. A value along the path is replaced if it has the
   * wrong type. Array elements are never created.
   */
  public static Payload set(Payload payload, Payload changes, @Nullable JsonPath key) {
    return new PayloadMerger(payload, changes, key == null ? List.of() : key.steps()).result();
  }

  /**
   * Throws if setting {@code changes} at {@code key} would exceed the payload nesting limit. Edits
   * never move existing values deeper, so only the new ones need checking.
   */
  public static void checkDepth(Payload changes, JsonPath key) {
    int depth = key.steps().size() + depth(new CborReader(changes));
    if (depth > Payloads.MAX_DEPTH) {
      throw RejectedException.badInput(
          "The key and the payload together are nested %d levels deep; the limit is %d"
              .formatted(depth, Payloads.MAX_DEPTH));
    }
  }

  private static int depth(CborReader reader) {
    var type = reader.type();
    if (type != CborReader.Type.MAP && type != CborReader.Type.ARRAY) {
      reader.skip();
      return 0;
    }
    int deepest = 0;
    int values = type == CborReader.Type.MAP ? 2 * reader.beginMap() : reader.beginArray();
    for (int i = 0; i < values; i++) {
      deepest = Math.max(deepest, depth(reader));
    }
    return 1 + deepest;
  }

  /** Removes the values at the paths. A path that ends in an array index removes nothing. */
  public static Payload delete(Payload payload, List<JsonPath> keys) {
    return PayloadProjection.remove(payload, keys);
  }

  /** Puts the value that {@code original} has at a path of keys back into an edited payload. */
  public static Payload restore(Payload edited, Payload original, JsonPath path) {
    return restore(edited, original, path.steps());
  }

  private static Payload restore(Payload edited, Payload original, List<JsonPath.Step> steps) {
    var name = ((JsonPath.Step.Key) steps.getFirst()).name();
    if (steps.size() == 1) {
      return join(edited, original, name::equals);
    }
    var inner =
        restore(object(edited, name), object(original, name), steps.subList(1, steps.size()));
    var member = new CborWriter();
    member.beginMap();
    member.key(name);
    member.copy(inner.cbor(), 0);
    member.end();
    return join(edited, member.toPayload(), name::equals);
  }

  /** Returns the object at a top-level key, or an empty one. */
  private static Payload object(Payload payload, String name) {
    var at = valuesByName(payload, name::equals).get(name);
    return at == null || !Cbor.isMap(payload.cbor(), at)
        ? Payload.EMPTY
        : new Payload(Arrays.copyOfRange(payload.cbor(), at, Cbor.skip(payload.cbor(), at)));
  }

  /**
   * Returns a copy of the payload in which the top-level keys selected by {@code taken} come from
   * {@code other}. A selected key that {@code other} lacks is removed. Values are copied without
   * decoding.
   */
  public static Payload join(Payload payload, Payload other, Predicate<String> taken) {
    var bytes = payload.cbor();
    var otherBytes = other.cbor();
    var values = valuesByName(other, taken);
    var writer = new CborWriter(bytes.length + otherBytes.length);
    writer.beginMap();
    int count = Cbor.count(bytes, 0);
    int at = Cbor.content(bytes, 0);
    for (int i = 0; i < count; i++) {
      int value = Cbor.skip(bytes, at);
      var name = Cbor.string(bytes, at);
      var replacement = values.remove(name);
      if (replacement != null) {
        writer.rawKey(bytes, at, value - at);
        writer.copy(otherBytes, replacement);
        at = Cbor.skip(bytes, value);
      } else if (taken.test(name)) {
        at = Cbor.skip(bytes, value);
      } else {
        writer.rawKey(bytes, at, value - at);
        at = writer.copy(bytes, value);
      }
    }
    values.forEach((name, value) -> {
      writer.key(name);
      writer.copy(otherBytes, value);
    });
    writer.end();
    return writer.toPayload();
  }

  /** Maps the top-level keys that {@code accepted} selects to their values' CBOR offsets. */
  static Map<String, Integer> valuesByName(Payload payload, Predicate<String> accepted) {
    var bytes = payload.cbor();
    var values = new LinkedHashMap<String, Integer>();
    int count = Cbor.count(bytes, 0);
    int at = Cbor.content(bytes, 0);
    for (int i = 0; i < count; i++) {
      int value = Cbor.skip(bytes, at);
      var name = Cbor.string(bytes, at);
      if (accepted.test(name)) {
        values.put(name, value);
      }
      at = Cbor.skip(bytes, value);
    }
    return values;
  }

  /** Returns the top-level keys that only one payload has, or whose encoded values differ. */
  public static Set<String> differingKeys(Payload one, Payload other) {
    var differing = valuesByName(other, _ -> true);
    valuesByName(one, _ -> true)
        .forEach((name, at) -> {
          var otherAt = differing.put(name, at);
          if (otherAt != null && Cbor.isSame(one.cbor(), at, other.cbor(), otherAt)) {
            differing.remove(name);
          }
        });
    return differing.keySet();
  }

  /** Returns the names of the top-level members. */
  public static Set<String> names(Payload payload) {
    return valuesByName(payload, _ -> true).keySet();
  }
}
