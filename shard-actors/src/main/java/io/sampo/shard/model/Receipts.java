package io.sampo.shard.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The receipts of the writes that may still be repeated. Immutable; adding one takes amortized
 * constant time.
 *
 * <p>The receipt of a numbered request is dropped once its origin reports the request as finished,
 * as in RIFL (Lee et al. 2015), so only requests in flight take space. The receipt of a request
 * with an idempotency key is kept for {@link #WINDOW}.
 */
public final class Receipts {

  /** How long a repetition is recognized. */
  public static final Duration WINDOW = Duration.ofMinutes(10);

  /** How many receipts of each kind a replica keeps. A lookup scans them, in about 0.1 ms. */
  public static final int MAX_RECEIPTS = 20_000;

  private static final int MIN_COMPACTION_INTERVAL = 16;

  public static final Receipts NONE = new Receipts(Chain.EMPTY, Chain.EMPTY);

  private final Chain numbered;
  private final Chain keyed;

  /** A link of a list, newest first. It repeats the request's number to speed up the scan. */
  private static final class Link {
    final long number;
    final Receipt receipt;
    final @Nullable Link older;

    Link(Receipt receipt, @Nullable Link older) {
      this.number = receipt.id().request().number();
      this.receipt = receipt;
      this.older = older;
    }
  }

  /** A list that is compacted when it has grown to {@code limit}. */
  private record Chain(@Nullable Link newest, int size, int limit) {
    static final Chain EMPTY = new Chain(null, 0, MIN_COMPACTION_INTERVAL);

    Chain with(Receipt receipt) {
      var grown = new Chain(new Link(receipt, newest), size + 1, limit);
      return grown.size < limit ? grown : of(grown.toList());
    }

    /** Builds a list of the receipts that are still needed. */
    static Chain of(List<Receipt> receipts) {
      var finishedBelow = new HashMap<Long, Long>();
      long latest = Long.MIN_VALUE;
      for (var receipt : receipts) {
        var request = receipt.id().request();
        if (!request.hasKey()) {
          finishedBelow.merge(request.origin(), request.finishedBelow(), Math::max);
        }
        latest = Math.max(latest, receipt.millis());
      }
      long nowMillis = latest;
      var needed =
          receipts.stream()
              .filter(receipt -> !isExpired(receipt, nowMillis))
              .filter(receipt -> !isFinished(receipt.id().request(), finishedBelow))
              .distinct()
              .sorted(Comparator.comparingLong(Receipt::millis))
              .toList();
      int size = Math.min(needed.size(), MAX_RECEIPTS);
      Link newest = null;
      for (var receipt : needed.subList(needed.size() - size, needed.size())) {
        newest = new Link(receipt, newest);
      }
      return new Chain(newest, size, size + size / 4 + MIN_COMPACTION_INTERVAL);
    }

    private static boolean isFinished(RequestId request, Map<Long, Long> finishedBelow) {
      return request.number() < finishedBelow.getOrDefault(request.origin(), Long.MIN_VALUE);
    }

    /** Returns the receipts, oldest first. */
    List<Receipt> toList() {
      var all = new ArrayList<Receipt>(size);
      for (var link = newest; link != null; link = link.older) {
        all.add(link.receipt);
      }
      return all.reversed();
    }
  }

  private Receipts(Chain numbered, Chain keyed) {
    this.numbered = numbered;
    this.keyed = keyed;
  }

  /** Returns these receipts and the given ones, which may have any age. */
  public Receipts with(List<Receipt> added) {
    var all = this;
    for (var receipt : added) {
      all =
          receipt.id().request().hasKey()
              ? new Receipts(all.numbered, all.keyed.with(receipt))
              : new Receipts(all.numbered.with(receipt), all.keyed);
    }
    return all;
  }

  /** Returns the receipt of an earlier run of the write. */
  public Optional<Receipt> find(WriteId id, long nowMillis) {
    return of(id.request(), nowMillis).stream().filter(known -> known.id().matches(id)).findFirst();
  }

  /** Returns the receipts of all parts of the request. */
  public List<Receipt> of(RequestId request, long nowMillis) {
    var found = new ArrayList<Receipt>(0);
    for (var link = (request.hasKey() ? keyed : numbered).newest; link != null; link = link.older) {
      if (link.number == request.number()
          && link.receipt.id().request().matches(request)
          && !isExpired(link.receipt, nowMillis)) {
        found.add(link.receipt);
      }
    }
    return found;
  }

  public static boolean isExpired(Receipt receipt, long nowMillis) {
    return nowMillis - receipt.millis() > WINDOW.toMillis();
  }

  public List<Receipt> toList() {
    return Stream.concat(numbered.toList().stream(), keyed.toList().stream()).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Receipts receipts && toList().equals(receipts.toList());
  }

  @Override
  public int hashCode() {
    return toList().hashCode();
  }

  @Override
  public String toString() {
    return (numbered.size + keyed.size) + " receipts";
  }
}
