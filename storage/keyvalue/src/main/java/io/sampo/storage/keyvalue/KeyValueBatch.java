package io.sampo.storage.keyvalue;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An atomic batch of puts and deletes. The last change of a key wins. Not thread-safe. */
public final class KeyValueBatch {
  private final List<Change> list = new ArrayList<>();

  /** A put, or a delete if the value is null. */
  public record Change(byte[] key, byte @Nullable [] value) {}

  public KeyValueBatch put(byte[] key, byte[] value) {
    list.add(new Change(key, value));
    return this;
  }

  public KeyValueBatch delete(byte[] key) {
    list.add(new Change(key, null));
    return this;
  }

  public List<Change> list() {
    return List.copyOf(list);
  }

  /** Returns the size of the keys and values of some changes. */
  static long sizeBytes(List<Change> changes) {
    long bytes = 0;
    for (var change : changes) {
      bytes += change.key().length + (change.value() == null ? 0 : change.value().length);
    }
    return bytes;
  }

  public boolean isEmpty() {
    return list.isEmpty();
  }
}
