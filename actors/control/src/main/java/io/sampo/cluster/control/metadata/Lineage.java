package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogFingerprint;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A cluster's id, and the clusters whose metadata it continues.
 *
 * <p>A peer that goes on without the other members, by {@code --reinit} or by starting standalone,
 * founds a <i>successor</i> of its cluster, which becomes an <i>ancestor</i>. The lineage of a
 * cluster never changes, so it is not in the Raft log: a joiner copies it from the leader.
 *
 * @param ancestors the latest first; empty if release 0.4.0 or older has founded the cluster
 */
public record Lineage(UUID cluster, List<Ancestor> ancestors) {
  /** Bounds the list. A peer that has missed more recoveries counts as another cluster's. */
  private static final int MAX_ANCESTORS = 16;

  public Lineage {
    ancestors = List.copyOf(ancestors);
  }

  /**
   * An ancestor, as the founder of its successor knew it.
   *
   * @param index the catalog index at which the successor began
   * @param fingerprint the {@link CatalogFingerprint} at that index
   * @param uris those of its members
   */
  public record Ancestor(UUID cluster, long index, String fingerprint, List<String> uris) {
    public Ancestor {
      uris = List.copyOf(uris);
    }
  }

  /** Returns the lineage of a cluster that began without metadata. */
  public static Lineage of(UUID cluster) {
    return new Lineage(cluster, List.of());
  }

  /** Returns the lineage of a successor that begins with this state. */
  Lineage succeededBy(UUID successor, ClusterState state) {
    var catalog = state.catalog();
    var uris = state.peers().known().values().stream().map(PeerRegistry.Peer::uri).toList();
    var parent = new Ancestor(cluster, catalog.index(), CatalogFingerprint.of(catalog), uris);
    return new Lineage(
        successor,
        Stream.concat(Stream.of(parent), ancestors.stream()).limit(MAX_ANCESTORS).toList());
  }

  public Optional<Ancestor> ancestor(UUID id) {
    return ancestors.stream().filter(ancestor -> ancestor.cluster().equals(id)).findFirst();
  }

  /** Returns the latest cluster that is in both lineages, if they are related. */
  public Optional<UUID> commonWith(Lineage other) {
    return Stream.concat(Stream.of(cluster), ancestors.stream().map(Ancestor::cluster))
        .filter(id -> id.equals(other.cluster) || other.ancestor(id).isPresent())
        .findFirst();
  }

  /**
   * Returns how much a peer has of the metadata of a cluster in this lineage, as a catalog index.
   *
   * @param current the peer's own catalog index
   */
  public long indexIn(UUID id, long current) {
    return ancestor(id).map(Ancestor::index).orElse(current);
  }
}
