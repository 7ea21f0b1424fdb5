package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The result of a nested payload edit, expressed as whole top-level keys. Unlike the edit, it does
 * not depend on the previous payload, so it can be replicated.
 *
 * @param set the keys to set, with their new values
 * @param removed the keys to remove
 */
public record TopLevelPayloadDiff(Payload set, List<String> removed) {
  public TopLevelPayloadDiff {
    removed = List.copyOf(removed);
  }

  /** Returns the top-level key changes that result from merging {@code changes} at {@code key}. */
  public static TopLevelPayloadDiff set(Payload payload, Payload changes, JsonPath key) {
    return of(payload, PayloadEditor.set(payload, changes, key), Set.of(key.root()), Set.of());
  }

  /** Returns the top-level key changes that result from deleting these payload paths. */
  public static TopLevelPayloadDiff delete(Payload payload, List<JsonPath> keys) {
    var roots = new LinkedHashSet<String>();
    var whole = new LinkedHashSet<String>();
    for (var key : keys) {
      (key.isSingleKey() ? whole : roots).add(key.root());
    }
    return of(payload, PayloadEditor.delete(payload, keys), roots, whole);
  }

  /** Returns the top-level key changes that turn one payload into another. */
  public static TopLevelPayloadDiff between(Payload before, Payload after) {
    var kept = PayloadEditor.names(after);
    var removed = new LinkedHashSet<>(PayloadEditor.names(before));
    removed.removeAll(kept);
    return of(before, after, kept, removed);
  }

  private static TopLevelPayloadDiff of(
      Payload before, Payload after, Set<String> edited, Set<String> removed) {
    var old = PayloadEditor.valuesByName(before, edited::contains);
    var set = new CborWriter();
    set.beginMap();
    PayloadEditor.valuesByName(after, edited::contains)
        .forEach((name, value) -> {
          var oldValue = old.get(name);
          if (oldValue == null || !Cbor.isSame(before.cbor(), oldValue, after.cbor(), value)) {
            set.key(name);
            set.copy(after.cbor(), value);
          }
        });
    set.end();
    return new TopLevelPayloadDiff(set.toPayload(), new ArrayList<>(removed));
  }

  /** Returns all keys that are set or removed. */
  public Set<String> names() {
    var names = new LinkedHashSet<>(removed);
    names.addAll(PayloadEditor.names(set));
    return names;
  }
}
