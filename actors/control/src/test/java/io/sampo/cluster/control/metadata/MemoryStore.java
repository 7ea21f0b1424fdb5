package io.sampo.cluster.control.metadata;

import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An in-memory key-value store that records the keys of the last write. */
public final class MemoryStore implements KeyValueStore {
  private final TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
  private final List<String> touched = new ArrayList<>();
  private long writtenBytes;
  private boolean synced;

  /** Returns the keys of the last write as text. */
  List<String> touched() {
    return List.copyOf(touched);
  }

  /** Returns the size of the last write's keys and values. */
  long writtenBytes() {
    return writtenBytes;
  }

  boolean wasSynced() {
    return synced;
  }

  int size() {
    return entries.size();
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) {
    return entries.get(key);
  }

  @Override
  public synchronized void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    for (var entry : new TreeMap<>(entries.tailMap(prefix)).entrySet()) {
      if (!Arrays.equals(prefix, Arrays.copyOf(entry.getKey(), prefix.length))) {
        break;
      }
      visitor.accept(entry.getKey(), entry.getValue());
    }
  }

  @Override
  public synchronized void write(KeyValueBatch changes, boolean sync) {
    touched.clear();
    writtenBytes = 0;
    synced = sync;
    for (var change : changes.list()) {
      touched.add(new String(change.key(), java.nio.charset.StandardCharsets.UTF_8));
      var value = change.value();
      writtenBytes += change.key().length + (value == null ? 0 : value.length);
      if (value == null) {
        entries.remove(change.key());
      } else {
        entries.put(change.key(), value);
      }
    }
  }

  @Override
  public void close() {}
}
