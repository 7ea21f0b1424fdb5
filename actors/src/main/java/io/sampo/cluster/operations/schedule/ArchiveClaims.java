package io.sampo.cluster.operations.schedule;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.PeerId;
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
 */
public final class ArchiveClaims {
  private static final String PREFIX = "sampo/archives/";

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
          // Earlier releases let clients store any value under any key.
        }
      }
    }
    return claims;
  }

  public static boolean isHeld(CatalogState state, UUID collection, PeerId peer) {
    return Long.toString(peer.value()).equals(state.keys().get(PREFIX + collection));
  }

  public static CatalogCommand set(UUID collection, @Nullable PeerId peer) {
    return new CatalogCommand.SetKey(
        PREFIX + collection, peer == null ? null : Long.toString(peer.value()));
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
