package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys that name the peer that archives each collection. A key outlives its collection
 * until the archive has expired, and a cluster never expires an archive for which it has none.
 * Further keys per collection hold the last {@link ArchiveSession}, the last {@link Vacuum}, and
 * the times at which changes of its settings were announced.
 */
public final class ArchiveClaims {
  private static final String PREFIX = "sampo/archives/";
  private static final String SESSION = "/session";
  private static final String VACUUM = "/vacuum";
  private static final String ANNOUNCEMENTS = "/announcements";

  /** Enough to see that an archiver has missed several. */
  private static final int MAX_ANNOUNCEMENTS = 16;

  private record Announcements(List<Long> millis, boolean lastIsMetadata) {}

  /**
   * The last removal of deleted data from a collection's segments.
   *
   * @param startedMillis before the first one, when a base first held such data
   * @param endedMillis 0 before the first one
   */
  public record Vacuum(long startedMillis, long endedMillis) {}

  private ArchiveClaims() {}

  /** Returns true for these keys, which are hidden from key listings. */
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
          // It is no claim, and earlier releases let clients store any value under any key.
        }
      }
    }
    return claims;
  }

  static Optional<PeerId> holder(CatalogState state, UUID collection) {
    try {
      return Optional.ofNullable(state.keys().get(PREFIX + collection))
          .map(peer -> new PeerId(Long.parseLong(peer)));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // a client of an earlier release has stored it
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

  /** Returns when the last changes of settings, indexes or vectors were sent, oldest first. */
  public static List<Long> announcements(CatalogState state, UUID collection) {
    return state
        .value(PREFIX + collection + ANNOUNCEMENTS, Announcements.class)
        .map(Announcements::millis)
        .orElse(List.of());
  }

  /**
   * Returns the command that announces a change.
   *
   * @param isMetadata true if it changes only the user's own metadata. A run of such changes, like
   *     the checkpoints of a load, counts as its last one, so that missing some is no gap.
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
    return new CatalogCommand.SetKey(
        key, new String(CatalogCodec.write(value, value.getClass()), StandardCharsets.UTF_8));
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
}
