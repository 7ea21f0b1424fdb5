package io.sampo.cluster.inference;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.VectorValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EmbeddingCacheTest {
  private static final VectorValue VECTOR = new VectorValue.Dense(new float[10_000]);
  private static final InferenceContext CLIENT = InferenceContext.anonymous();

  private final AtomicLong nanos = new AtomicLong();
  private final EmbeddingCache twoEntries = new EmbeddingCache(100_000, Duration.ZERO, nanos::get);

  private static InferenceInput text(String text) {
    return InferenceInput.text(text, "m", Map.of());
  }

  @Test
  void evictsTheLeastRecentlyUsedEntry() {
    twoEntries.put(text("a"), CLIENT, VECTOR);
    twoEntries.put(text("b"), CLIENT, VECTOR);
    twoEntries.put(text("b"), CLIENT, VECTOR);
    assertThat(twoEntries.get(text("a"), CLIENT)).isPresent();

    twoEntries.put(text("c"), CLIENT, VECTOR);

    assertThat(
            Stream.of("a", "b", "c").filter(key -> twoEntries.get(text(key), CLIENT).isPresent()))
        .containsExactly("a", "c");
  }

  @Test
  void keepsItsEntriesWhenAnInputIsTooLarge() {
    var large = InferenceInput.text("b", "m", Map.of("prompt", List.of("x".repeat(50_000))));
    twoEntries.put(text("a"), CLIENT, VECTOR);

    twoEntries.put(large, CLIENT, VECTOR);

    assertThat(twoEntries.get(large, CLIENT)).isEmpty();
    assertThat(twoEntries.get(text("a"), CLIENT)).isPresent();
  }

  @Test
  void evictsNoEntryBelowItsMinimumAge() {
    var oneEntry = new EmbeddingCache(50_000, Duration.ofNanos(10), nanos::get);
    assertThat(oneEntry.put(text("a"), CLIENT, VECTOR)).isTrue();

    assertThat(oneEntry.put(text("b"), CLIENT, VECTOR)).isFalse();
    assertThat(oneEntry.get(text("a"), CLIENT)).isPresent();
    nanos.set(10);
    assertThat(oneEntry.put(text("b"), CLIENT, VECTOR)).isTrue();
  }

  @Test
  void entriesExpire() {
    twoEntries.put(text("a"), CLIENT, VECTOR);

    nanos.set(EmbeddingCache.MAX_AGE.toNanos() + 1);

    assertThat(twoEntries.get(text("a"), CLIENT)).isEmpty();
  }

  @Test
  void clientsWithOtherCredentialsShareNoEntry() {
    twoEntries.put(text("a"), CLIENT, VECTOR);

    assertThat(twoEntries.get(text("a"), InferenceContext.anonymous())).isPresent();
    assertThat(twoEntries.get(text("a"), client("alice", Map.of()))).isEmpty();
    assertThat(twoEntries.get(text("a"), client(null, Map.of("p-api-key", "k")))).isEmpty();
  }

  private static InferenceContext client(@Nullable String subject, Map<String, String> keys) {
    return new InferenceContext(
        subject, keys, Reservation.UNLIMITED, new ConcurrentHashMap<>(), "");
  }
}
