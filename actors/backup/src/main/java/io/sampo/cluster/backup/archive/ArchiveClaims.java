package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The catalog keys of the archives. A collection's claim names the peer that archives it. The claim
 * stays after the collection's deletion until its archive has expired, and a cluster never expires
 * an archive for which it has no claim. Further keys of each collection hold its last {@link
 * ArchiveSession}, its last {@link Vacuum}, and its announcements.
 */
public final class ArchiveClaims {
  private static final String PREFIX = "sampo/archives/";
  private static final String SESSION = "/session";
  private static final String VACUUM = "/vacuum";
  private static final String ANNOUNCEMENTS = "/announcements";

  /**
   * The announcements that are kept per collection. An archiver only needs enough of them to see
   * that it has missed several changes.
   */
  private static final int MAX_ANNOUNCEMENTS = 16;

  private record Announcements(List<Long> millis, boolean lastIsMetadata) {}

  /**
   * The last removal of deleted data from a collection's segments.
   *
   * @param startedMillis when it started. Before the first vacuum, this is when a base was first
   *     found to hold deleted data.
   * @param endedMillis when it ended, or 0 before the first vacuum
   */
  public record Vacuum(long startedMillis, long endedMillis) {}

  private ArchiveClaims() {}

  /** Returns true for a key of this class. Such keys are hidden from clients' listings. */
  public static boolean isOwn(String key) {
    return key.startsWith(PREFIX);
  }

  /** Returns the claims that differ between two states; empty for one that has been released. */
  public static Map<UUID, Optional<PeerId>> changes(CatalogState before, CatalogState after) {
    var claims = new HashMap<UUID, Optional<PeerId>>();
    for (var change : after.keys().changesSince(before.keys())) {
      if (isOwn(change.key())) {
        try {
          claims.put(
              UUID.fromString(change.key().substring(PREFIX.length())),
              Optional.ofNullable(change.after()).map(peer -> new PeerId(Long.parseLong(peer))));
        } catch (IllegalArgumentException _) {
          // The key is not a claim: it is one of the further keys, or a client has stored it, which
          // earlier releases allowed under any name.
        }
      }
    }
    return claims;
  }

  /** Returns the peer that has claimed the collection. */
  static Optional<PeerId> holder(CatalogState state, UUID collection) {
    try {
      return Optional.ofNullable(state.keys().get(PREFIX + collection))
          .map(peer -> new PeerId(Long.parseLong(peer)));
    } catch (IllegalArgumentException _) {
      // The value is not a peer id, so a client of an earlier release has stored it.
      return Optional.empty();
    }
  }

  public static boolean isHeld(CatalogState state, UUID collection, PeerId peer) {
    return Long.toString(peer.value()).equals(state.keys().get(PREFIX + collection));
  }

  public static CatalogCommand set(UUID collection, @Nullable PeerId peer) {
    return new CatalogCommand.SetKey(
        PREFIX + collection, peer == null ? null : Long.toString(peer.value()));
  }

  /** Returns the commands that remove a collection's keys, the claim last. */
  public static List<CatalogCommand> release(UUID collection) {
    return List.of(
        new CatalogCommand.SetKey(PREFIX + collection + SESSION, null),
        new CatalogCommand.SetKey(PREFIX + collection + ANNOUNCEMENTS, null),
        new CatalogCommand.SetKey(PREFIX + collection + VACUUM, null),
        set(collection, null));
  }

  public static Optional<ArchiveSession> session(CatalogState state, UUID collection) {
    return state.value(PREFIX + collection + SESSION, ArchiveSession.class);
  }

  public static CatalogCommand begin(UUID collection, ArchiveSession session) {
    return write(PREFIX + collection + SESSION, session);
  }

  public static Optional<Vacuum> vacuum(CatalogState state, UUID collection) {
    return state.value(PREFIX + collection + VACUUM, Vacuum.class);
  }

  public static CatalogCommand setVacuum(UUID collection, Vacuum vacuum) {
    return write(PREFIX + collection + VACUUM, vacuum);
  }

  /** Returns the times of the last announcements, oldest first. */
  public static List<Long> announcements(CatalogState state, UUID collection) {
    return state
        .value(PREFIX + collection + ANNOUNCEMENTS, Announcements.class)
        .map(Announcements::millis)
        .orElse(List.of());
  }

  /**
   * Returns the command that announces a change.
   *
   * @param isMetadata true if the change affects only the user's own metadata. Of a series of such
   *     changes, like the checkpoints of a load, only the last announcement is kept, so that an
   *     archiver may miss the others without a gap.
   */
  public static CatalogCommand announce(
      CatalogState state, UUID collection, long millis, boolean isMetadata) {
    var key = PREFIX + collection + ANNOUNCEMENTS;
    var earlier = state.value(key, Announcements.class).orElse(new Announcements(List.of(), false));
    var kept = new ArrayList<>(earlier.millis());
    if (isMetadata && earlier.lastIsMetadata()) {
      kept.removeLast();
    } else if (kept.size() >= MAX_ANNOUNCEMENTS) {
      kept.removeFirst();
    }
    kept.add(millis);
    return write(key, new Announcements(kept, isMetadata));
  }

  private static CatalogCommand write(String key, Object value) {
    return new CatalogCommand.SetKey(key, CatalogCodec.text(value));
  }

  /** Selects the peer that claims a collection next. Collections spread evenly over the peers. */
  public static Optional<PeerId> successor(UUID collection, List<PeerId> candidates) {
    return candidates.stream()
        .max(
            Comparator.comparingLong(
                peer -> SipHash.of(collection.getLeastSignificantBits() ^ peer.value())));
  }

  public static boolean isArchived(CollectionEntry entry) {
    return entry.config().settings().isArchived();
  }

  /** Returns the collection if it exists, and its {@code sampo_changes} has archiving on. */
  static Optional<CollectionEntry> archived(CatalogState state, UUID collection) {
    return state.collection(collection).filter(ArchiveClaims::isArchived);
  }

  /**
   * Returns true if the chain's last writer does not belong to this cluster's present line of
   * sessions: the chain is foreign, or has a rival.
   */
  static boolean isForeign(CatalogState state, Chain chain) {
    return session(state, chain.collection())
        .filter(own -> chain.isForeignTo(own) || chain.hasRivalOf(own))
        .isPresent();
  }
}
