package io.sampo.storage.memory;

import io.sampo.storage.memory.PageCachePlanner.Demand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which parts of a node's mapped files stay in the page cache, and loads them. A review
 * runs when the files or their settings change, and about once a second while clients read.
 * Thread-safe.
 */
public final class PageCache {
  private static final Logger LOG = LoggerFactory.getLogger(PageCache.class);

  static final Duration REVIEW_INTERVAL = Duration.ofSeconds(1);

  /** With very many segments, reviews are this many times as far apart as one takes. */
  private static final int PAUSE_PER_REVIEW = 100;

  /** A shard with sealed segments. */
  public interface Client {
    List<Claim> claims();

    /** Runs an action on the mapped files, unless they are closed. */
    void whileOpen(Runnable action);

    boolean isClosed();

    /** Called after the level of a segment, or its wish for inline copies, has changed. */
    void levelChanged();
  }

  /**
   * The files of one segment.
   *
   * @param inlineBytes what it would use at {@link CacheLevel#INLINE}; 0 if it has no use for that
   * @param writtenBytes the disk space that its inline copies take now
   */
  public record Claim(
      CachedFiles files, List<MappedPart> parts, long inlineBytes, long writtenBytes) {}

  /** Bounds the disk space of all inline copies together. */
  public interface InlineRoom {
    /**
     * Returns the bound.
     *
     * @param heldBytes what the copies take now
     * @param grows true for the bound up to which new copies may begin
     */
    long bytes(long heldBytes, boolean grows);
  }

  private record Entry(Client client, Claim claim, Demand demand) {}

  private final LongSupplier roomBytes;
  private final InlineRoom inlineRoom;
  private final Executor executor;
  private final LongSupplier nanoTime;

  /** Guarded by itself. Weak, so that the files of a failed shard can be unmapped. */
  private final Set<Client> clients = Collections.newSetFromMap(new WeakHashMap<>());

  private final AtomicInteger requests = new AtomicInteger();
  private volatile long intervalNanos = REVIEW_INTERVAL.toNanos();
  private volatile long requestedNanos;
  private volatile boolean hasInlineCopies;
  private boolean isShort;

  /**
   * Creates a page cache without clients.
   *
   * @param roomBytes returns how much memory the files may take, including what they have
   * @param executor runs reviews, one at a time; they may read whole files
   */
  public PageCache(
      LongSupplier roomBytes, InlineRoom inlineRoom, Executor executor, LongSupplier nanoTime) {
    this.inlineRoom = inlineRoom;
    this.roomBytes = roomBytes;
    this.executor = executor;
    this.nanoTime = nanoTime;
    requestedNanos = nanoTime.getAsLong();
  }

  /**
   * Returns a page cache whose reviews have a thread of their own, so that no merge delays them.
   */
  public static PageCache of(LongSupplier roomBytes, InlineRoom inlineRoom) {
    return new PageCache(
        roomBytes,
        inlineRoom,
        task -> Thread.ofPlatform().daemon().name("sampo-cache").start(task),
        System::nanoTime);
  }

  /** Returns a page cache that has room for everything, and is reviewed only after changes. */
  public static PageCache unlimited(Executor executor) {
    return new PageCache(() -> Long.MAX_VALUE / 2, (_, _) -> Long.MAX_VALUE, executor, () -> 0);
  }

  /** Reviews a client whose files or settings have changed. The caller keeps it reachable. */
  public void update(Client client) {
    synchronized (clients) {
      clients.add(client);
    }
    requestReview();
  }

  public void remove(Client client) {
    synchronized (clients) {
      clients.remove(client);
    }
  }

  /** Returns true if optional files of this size fit on the disk, like new copies. May block. */
  public boolean hasDiskRoom(long bytes) {
    return inlineRoom.bytes(0, true) >= bytes;
  }

  /** Starts a review if one is due. */
  public void poll() {
    if (nanoTime.getAsLong() - requestedNanos >= intervalNanos) {
      requestReview();
    }
  }

  /** Like {@link #poll} while there are inline copies, which must also give way without reads. */
  public void pollInlineCopies() {
    if (hasInlineCopies) {
      poll();
    }
  }

  private void requestReview() {
    requestedNanos = nanoTime.getAsLong();
    if (requests.getAndIncrement() == 0) {
      executor.execute(this::reviewAll);
    }
  }

  private void reviewAll() {
    for (int count = requests.get(); count > 0; count = requests.addAndGet(-count)) {
      int handled = count;
      try {
        review(() -> requests.get() != handled);
      } catch (RuntimeException | OutOfMemoryError | InternalError e) {
        LOG.warn("Cannot review the page cache, will retry", e);
      }
    }
  }

  private void review(BooleanSupplier isOutdated) {
    long nowNanos = nanoTime.getAsLong();
    var entries = entries(nowNanos);
    if (entries.isEmpty()) {
      return;
    }
    limit(entries, nowNanos);
    intervalNanos =
        Math.max(REVIEW_INTERVAL.toNanos(), PAUSE_PER_REVIEW * (nanoTime.getAsLong() - nowNanos));
    entries.sort(Comparator.comparing(entry -> !entry.demand().isSearched()));
    for (var level : CacheLevel.values()) {
      for (var entry : entries) {
        if (load(entry, level) && isOutdated.getAsBoolean()) {
          return;
        }
      }
    }
  }

  private List<Entry> entries(long nowNanos) {
    List<Client> open;
    synchronized (clients) {
      open = List.copyOf(clients);
    }
    var owners = new ArrayList<Client>();
    var claims = new ArrayList<Claim>();
    for (var client : open) {
      client.whileOpen(() -> claims.addAll(client.claims()));
      owners.addAll(Collections.nCopies(claims.size() - owners.size(), client));
    }
    fitInlineCopies(claims);
    var entries = new ArrayList<Entry>();
    for (int i = 0; i < claims.size(); i++) {
      var claim = claims.get(i);
      var demand = claim.files().demand(claim.parts(), claim.inlineBytes(), nowNanos);
      entries.add(new Entry(owners.get(i), claim, demand));
    }
    return entries;
  }

  /** Withdraws the wishes for inline copies that exceed the disk's room. Existing ones go first. */
  private void fitInlineCopies(List<Claim> claims) {
    hasInlineCopies = false;
    if (claims.stream().allMatch(claim -> claim.inlineBytes() == 0)) {
      return;
    }
    long heldBytes = claims.stream().mapToLong(Claim::writtenBytes).sum();
    long grantedBytes = 0;
    for (boolean grows : new boolean[] {false, true}) {
      long room = inlineRoom.bytes(heldBytes, grows);
      for (int i = 0; i < claims.size(); i++) {
        var claim = claims.get(i);
        if (grows == (claim.files().level() == CacheLevel.INLINE)) {
          continue;
        }
        if (grantedBytes + claim.inlineBytes() <= room) {
          grantedBytes += claim.inlineBytes();
        } else {
          claims.set(i, new Claim(claim.files(), claim.parts(), 0, claim.writtenBytes()));
        }
      }
    }
    hasInlineCopies = heldBytes > 0;
  }

  private void limit(List<Entry> entries, long nowNanos) {
    long room = roomBytes.getAsLong();
    var demands = entries.stream().map(Entry::demand).toList();
    var levels = PageCachePlanner.plan(demands, room);
    boolean isRoomy = demands.stream().mapToLong(Demand::totalBytes).sum() < room / 2;
    for (int i = 0; i < entries.size(); i++) {
      var entry = entries.get(i);
      var claim = entry.claim();
      var level = levels.get(i);
      whileMapped(entry, () -> claim.files().limit(claim.parts(), level, isRoomy, nowNanos));
      if (claim.files().changeInlineBytes(claim.inlineBytes()) || level != entry.demand().level()) {
        entry.client().levelChanged();
      }
    }
    if (isShort != levels.stream().anyMatch(level -> !level.includes(CacheLevel.ALL))) {
      isShort = !isShort;
      LOG.info(
          isShort
              ? "The open shards' files exceed the {} MB of page cache, so searches read from disk"
              : "The open shards' files fit in the {} MB of page cache again",
          room >> 20);
    }
  }

  private static boolean load(Entry entry, CacheLevel level) {
    var client = entry.client();
    var files = entry.claim().files();
    int version = files.version();
    whileMapped(entry, () -> files.load(entry.claim().parts(), level, client::isClosed));
    return files.version() != version;
  }

  /** Runs an action on an entry's parts, which may have been unmapped since the review began. */
  private static void whileMapped(Entry entry, Runnable action) {
    try {
      entry.client().whileOpen(action);
    } catch (IllegalStateException e) {
      if (entry.claim().parts().stream().allMatch(part -> part.memory().scope().isAlive())) {
        throw e;
      }
    }
  }
}
