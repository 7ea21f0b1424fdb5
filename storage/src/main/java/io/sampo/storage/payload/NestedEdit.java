package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What an edit inside the values of a payload comes to as a change of whole top-level keys. The
 * edit depends on what was there, its outcome does not: it can be given to others.
 *
 * @param set keys with their new values
 * @param removed keys that go
 */
public record NestedEdit(Payload set, List<String> removed) {
  public NestedEdit {
    removed = List.copyOf(removed);
  }

  /** Of {@link PayloadEdit#set} at a key; nothing where the edit leaves the payload as it is. */
  public static NestedEdit set(Payload payload, Payload changes, JsonPath key) {
    return of(payload, PayloadEdit.set(payload, changes, key), Set.of(key.root()), Set.of());
  }

  /** Of {@link PayloadEdit#delete}; whole keys are removed also where they are not there. */
  public static NestedEdit delete(Payload payload, List<JsonPath> keys) {
    var roots = new LinkedHashSet<String>();
    var whole = new LinkedHashSet<String>();
    for (var key : keys) {
      (key.isSingleKey() ? whole : roots).add(key.root());
    }
    return of(payload, PayloadEdit.delete(payload, keys), roots, whole);
  }

  private static NestedEdit of(
      Payload before, Payload after, Set<String> edited, Set<String> removed) {
    var old = PayloadEdit.valuesByName(before, edited::contains);
    var set = new CborWriter();
    set.beginMap();
    PayloadEdit.valuesByName(after, edited::contains)
        .forEach(
            (name, value) -> {
              var oldValue = old.get(name);
              if (oldValue == null || !isSame(before.cbor(), oldValue, after.cbor(), value)) {
                set.key(name);
                PayloadEdit.copy(after.cbor(), value, set);
              }
            });
    set.end();
    return new NestedEdit(set.toPayload(), new ArrayList<>(removed));
  }

  private static boolean isSame(byte[] one, int at, byte[] other, int otherAt) {
    return Arrays.equals(one, at, Cbor.skip(one, at), other, otherAt, Cbor.skip(other, otherAt));
  }

  /** All keys that are written. */
  public Set<String> names() {
    var names = new LinkedHashSet<>(removed);
    names.addAll(PayloadEdit.names(set));
    return names;
  }
}
