package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Operations on the nested keys of a payload. They replace an inner object with a changed copy,
 * because several rows may share it.
 */
final class NestedKeys {
  private NestedKeys() {}

  /**
   * Returns the new value. If both values are objects, it returns the old one with the new one's
   * keys merged into it, at every level.
   */
  static @Nullable Object merge(@Nullable Object old, @Nullable Object value) {
    var before = JsonValues.asObject(old);
    var changes = JsonValues.asObject(value);
    if (before == null || changes == null) {
      return value;
    }
    var merged = new LinkedHashMap<String, @Nullable Object>(before);
    changes.forEach((key, member) -> merged.put(key, merge(before.get(key), member)));
    return merged;
  }

  /**
   * Returns true if merging this payload would change a key: it has the key, or a value that is no
   * object in place of one of the key's parents.
   */
  static boolean sets(Map<String, @Nullable Object> payload, PayloadKey key) {
    var object = payload;
    for (var part : key.parts()) {
      if (!object.containsKey(part)) {
        return false;
      }
      object = JsonValues.asObject(object.get(part));
      if (object == null) {
        break;
      }
    }
    return true;
  }

  /**
   * Adds a nested key. If the key or a parent already has another value, a null on either side
   * gives way, and two values are an error.
   */
  static void insert(
      List<String> path, @Nullable Object value, Map<String, @Nullable Object> object)
      throws BadValueException {
    var old = object.get(path.getFirst());
    var inner = JsonValues.asObject(old);
    if (path.size() > 1 && (old == null || inner != null)) {
      var copy = new LinkedHashMap<String, @Nullable Object>();
      if (inner != null) {
        copy.putAll(inner);
      }
      insert(path.subList(1, path.size()), value, copy);
      object.put(path.getFirst(), copy);
    } else if (old == null) {
      object.put(path.getFirst(), value);
    } else if (value != null) {
      throw new BadValueException("another column has a value for '" + path.getFirst() + "'");
    }
  }

  /** Removes a nested key, and the objects that held nothing else. */
  static void remove(List<String> path, Map<String, @Nullable Object> object) {
    var inner = JsonValues.asObject(object.get(path.getFirst()));
    if (path.size() == 1) {
      object.remove(path.getFirst());
    } else if (inner != null) {
      var copy = new LinkedHashMap<String, @Nullable Object>(inner);
      remove(path.subList(1, path.size()), copy);
      object.compute(path.getFirst(), (_, _) -> copy.isEmpty() ? null : copy);
    }
  }
}
