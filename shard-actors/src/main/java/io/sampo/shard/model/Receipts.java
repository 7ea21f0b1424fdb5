package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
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
 * The receipts of the writes that may still be repeated, in the order in which they were logged.
 * Adding one takes amortized constant time.
 *
 * <p>The receipt of a numbered request is dropped once its origin reports the request as finished,
 * as in RIFL (Lee et al. 2015), so only requests in flight take space. The receipt of a request
 * with an idempotency key is kept for {@link #WINDOW}, and the newest ones regardless of any clock.
 *
 * @param conditions the stamps of the latest conditional updates that a leader has ordered, oldest
 *     first. They identify what such an update has written after the WAL has dropped it.
 */
public record Receipts(Chain numbered, Chain keyed, List<Stamp> conditions) {

  /** The age at which a receipt may be dropped. */
  public static final Duration WINDOW = Duration.ofMinutes(10);

  /**
   * How many receipts of each kind are kept at any age, so that a clock jump drops none of them.
   */
  public static final int MIN_RECEIPTS = 2_000;

  /** How many receipts of each kind are kept at most. A lookup scans them, in about 0.1 ms. */
  public static final int MAX_RECEIPTS = 20_000;

  /** Far more than a leader has unanswered when it is deposed, since each one blocks a client. */
  static final int MAX_CONDITIONS = 1_000;

  private static final int MIN_COMPACTION_INTERVAL = 16;

  public static final Receipts NONE = new Receipts(Chain.EMPTY, Chain.EMPTY, List.of());

  /** A link of a list, newest first. It repeats the request's number to speed up the scan. */
  private record Link(long number, Receipt receipt, @Nullable Link older) {
    Link(Receipt receipt, @Nullable Link older) {
      this(receipt.id().request().number(), receipt, older);
    }
  }

  /** An immutable list that is compacted when it has grown to {@code limit}. */
  private record Chain(@Nullable Link newest, int size, int limit) {
    static final Chain EMPTY = new Chain(null, 0, MIN_COMPACTION_INTERVAL);

    Chain with(Receipt receipt) {
      var grown = new Chain(new Link(receipt, newest), size + 1, limit);
      return grown.size < limit ? grown : of(grown.toList());
    }

    /** Builds a list of the receipts that are still needed. */
    static Chain of(List<Receipt> receipts) {
      var finishedBelow = new HashMap<Long, Long>();
      for (var receipt : receipts) {
        var request = receipt.id().request();
        if (!request.hasKey()) {
          finishedBelow.merge(request.origin(), request.finishedBelow(), Math::max);
        }
      }
      var open =
          receipts.stream()
              .filter(receipt -> !isFinished(receipt.id().request(), finishedBelow))
              .distinct()
              .toList();
      long oldestMillis = receipts.getLast().millis() - WINDOW.toMillis();
      Link newest = null;
      int size = 0;
      for (int i = Math.max(0, open.size() - MAX_RECEIPTS); i < open.size(); i++) {
        if (i >= open.size() - MIN_RECEIPTS || open.get(i).millis() >= oldestMillis) {
          newest = new Link(open.get(i), newest);
          size++;
        }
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

  /** Returns these receipts and the given ones, which may have any age. */
  public Receipts with(List<Receipt> added) {
    var all = this;
    for (var receipt : added) {
      if (!receipt.id().request().hasKey()) {
        all = new Receipts(all.numbered.with(receipt), all.keyed, conditions);
      } else if (receipt.equals(Receipt.FORGET_KEYS)) {
        all = new Receipts(all.numbered, Chain.EMPTY, conditions);
      } else {
        all = new Receipts(all.numbered, all.keyed.with(receipt), conditions);
      }
    }
    return all;
  }

  /** Returns these receipts with the stamps of further conditional updates. */
  public Receipts withConditions(List<Stamp> added) {
    var all = new ArrayList<>(conditions);
    all.addAll(added);
    int dropped = Math.max(0, all.size() - MAX_CONDITIONS);
    return new Receipts(numbered, keyed, List.copyOf(all.subList(dropped, all.size())));
  }

  /** Returns the receipt of an earlier run of the write. */
  public Optional<Receipt> find(WriteId id) {
    return of(id.request()).stream()
        .filter(known -> known.id().matches(id))
        .min(Comparator.comparing(Receipt::isRevocation));
  }

  /** Returns the receipts of all parts of the request, except for revoked ones. */
  public List<Receipt> of(RequestId request) {
    var found = new ArrayList<Receipt>(0);
    for (var link = (request.hasKey() ? keyed : numbered).newest; link != null; link = link.older) {
      if (link.number == request.number() && link.receipt.id().request().matches(request)) {
        found.add(link.receipt);
      }
    }
    return found.size() < 2
        ? found
        : found.stream()
            .filter(receipt -> receipt.isRevocation() || !found.contains(receipt.revocation()))
            .toList();
  }

  public List<Receipt> toList() {
    return Stream.concat(numbered.toList().stream(), keyed.toList().stream()).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Receipts receipts
        && toList().equals(receipts.toList())
        && conditions.equals(receipts.conditions);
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
