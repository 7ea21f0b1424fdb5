package io.sampo.storage.shard;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The shard reads that one thread starts at once. Routing, failover and hedging treat each read on
 * its own. At their far end, a reader {@linkplain #submit submits} the read to the round instead of
 * starting it, and gets all reads with the same key when the round ends: those for one peer, or the
 * local searches of one query.
 *
 * <p>A round adds no delay, because it ends with the call that opened it. A retry or a hedged read
 * starts later, and so on its own. Code within a round must never wait for a read.
 */
public final class ReadRound {
  private static final ScopedValue<Optional<ReadRound>> CURRENT = ScopedValue.newInstance();

  private final Map<Object, Group<?>> groups = new LinkedHashMap<>();

  private record Group<R>(List<R> reads, Consumer<List<R>> starter) {
    void start() {
      starter.accept(reads);
    }
  }

  private ReadRound() {}

  /** Calls {@code reads} within the current round, or else within one that ends with the call. */
  public static <T> T collect(Supplier<T> reads) {
    if (current().isPresent()) {
      return reads.get();
    }
    var round = new ReadRound();
    try {
      return ScopedValue.where(CURRENT, Optional.of(round)).call(reads::get);
    } finally {
      round.groups.values().forEach(Group::start);
    }
  }

  /** Calls {@code reads} outside any round, for a read that must not share the fate of others. */
  public static <T> T exclude(Supplier<T> reads) {
    return ScopedValue.where(CURRENT, Optional.empty()).call(reads::get);
  }

  /**
   * Starts a read together with the others of its key, or at once if there is no round.
   *
   * @param key its type must determine the type of the read
   * @param starter gets the reads in the order of their submission. It reports failures through the
   *     reads, and must not throw.
   */
  @SuppressWarnings("unchecked") // the key determines R
  public static <R> void submit(Object key, R read, Consumer<List<R>> starter) {
    var round = current().orElse(null);
    if (round == null) {
      starter.accept(List.of(read));
    } else {
      var group = round.groups.computeIfAbsent(key, _ -> new Group<>(new ArrayList<>(), starter));
      ((Group<R>) group).reads().add(read);
    }
  }

  private static Optional<ReadRound> current() {
    return CURRENT.orElse(Optional.empty());
  }
}
