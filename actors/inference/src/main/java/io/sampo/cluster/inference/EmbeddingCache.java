package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.VectorValue;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The most recently used embeddings, bounded by bytes. Clients share an entry only if they send the
 * same credentials. Thread-safe.
 */
final class EmbeddingCache {
  /** Bounds how long requests use a model that its server has replaced. */
  static final Duration MAX_AGE = Duration.ofMinutes(10);

  /** The heap of an entry, without its strings and its vector's values. */
  private static final int ENTRY_BYTES = 400;

  /** The heap of a JSON value in an input, without its characters. */
  private static final int VALUE_BYTES = 96;

  private final long maxBytes;
  private final Duration minAge;
  private final LongSupplier nanoTime;
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();
  private long bytes;

  private record Key(InferenceInput input, @Nullable String subject, Map<String, String> keys) {}

  private record Entry(VectorValue vector, long bytes, long createdNanos) {}

  /** Creates a cache that rejects an entry rather than evict one younger than {@code minAge}. */
  EmbeddingCache(long maxBytes, Duration minAge, LongSupplier nanoTime) {
    this.minAge = minAge;
    this.maxBytes = maxBytes;
    this.nanoTime = nanoTime;
  }

  synchronized Optional<VectorValue> get(InferenceInput input, InferenceContext context) {
    var key = new Key(input, context.subject(), context.keys());
    var entry = entries.get(key);
    if (entry == null || ageNanos(entry) > MAX_AGE.toNanos()) {
      return Optional.empty();
    }
    entries.putLast(key, entry);
    return Optional.of(entry.vector());
  }

  /** Returns false if there is no room for the vector. */
  boolean put(InferenceInput input, InferenceContext context, VectorValue vector) {
    long size =
        ENTRY_BYTES
            + Embedder.bytes(vector)
            + bytes(
                Arrays.asList(
                    input.data(),
                    input.model(),
                    input.options(),
                    context.subject(),
                    context.keys()));
    return size <= maxBytes
        && put(
            new Key(input, context.subject(), context.keys()),
            new Entry(vector, size, nanoTime.getAsLong()));
  }

  private synchronized boolean put(Key key, Entry entry) {
    remove(key);
    while (bytes + entry.bytes() > maxBytes) {
      var oldest = entries.firstEntry();
      if (ageNanos(oldest.getValue()) < minAge.toNanos()) {
        return false;
      }
      remove(oldest.getKey());
    }
    entries.put(key, entry);
    bytes += entry.bytes();
    return true;
  }

  void remove(InferenceInput input, InferenceContext context) {
    remove(new Key(input, context.subject(), context.keys()));
  }

  private synchronized void remove(Key key) {
    var old = entries.remove(key);
    bytes -= old == null ? 0 : old.bytes();
  }

  private long ageNanos(Entry entry) {
    return nanoTime.getAsLong() - entry.createdNanos();
  }

  private static long bytes(@Nullable Object json) {
    return VALUE_BYTES
        + switch (json) {
          case String text -> (long) Character.BYTES * text.length();
          case Collection<?> list -> list.stream().mapToLong(EmbeddingCache::bytes).sum();
          case Map<?, ?> map -> bytes(map.keySet()) + bytes(map.values());
          case null, default -> 0;
        };
  }
}
