package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Finds out whether a catalog index that this peer lacks is still to come, or was lost in a
 * rollback. It commits a command that changes nothing: once that is applied, this peer has every
 * committed index. Asking the other peers would not do, because after a failover none of them may
 * have applied the last commit. Blocks; thread-safe.
 */
public final class CatalogBarrier {
  /**
   * Removes a key that never exists. The coordinator commits even a command without effect, so its
   * response cannot come from a deposed coordinator.
   */
  private static final CatalogCommand NO_CHANGE = new CatalogCommand.SetKey("sampo/barrier", null);

  private final Catalog catalog;
  private final Supplier<CompletionStage<?>> commit;

  /** The latest barrier commit, which yields true if it has succeeded. Guarded by {@code this}. */
  private CompletionStage<Boolean> latest = CompletableFuture.completedFuture(false);

  public CatalogBarrier(Catalog catalog, MetadataCommandClient metadata) {
    this(catalog, () -> metadata.execute(NO_CHANGE, FeedPeer.CATALOG_TIMEOUT));
  }

  /** Creates a barrier whose {@code commit} completes when the catalog has all earlier changes. */
  CatalogBarrier(Catalog catalog, Supplier<CompletionStage<?>> commit) {
    this.catalog = catalog;
    this.commit = commit;
  }

  /**
   * Waits until this peer has applied a catalog index that a reader has seen. Returns false if the
   * cluster's present history has no such index, and throws if this peer cannot tell.
   */
  public boolean await(long index) {
    if (catalog.state().index() >= index) {
      return true;
    }
    var earlier = latest();
    if (ClusterFeed.awaitIndex(catalog, index)) {
      return true;
    }
    boolean isCurrent = FeedPeers.join(commitAfter(earlier));
    boolean isApplied = catalog.state().index() >= index;
    if (!isApplied && !isCurrent) {
      throw LocalFeed.unavailable("this peer lacks current metadata");
    }
    return isApplied;
  }

  private synchronized CompletionStage<Boolean> latest() {
    return latest;
  }

  /**
   * Returns a commit that began after {@code earlier}, and starts one if there is none. Callers
   * that have waited at the same time share it, so that readers cannot flood the Raft log.
   */
  private synchronized CompletionStage<Boolean> commitAfter(CompletionStage<Boolean> earlier) {
    if (latest.equals(earlier)) {
      latest = commit.get().handle((_, failure) -> failure == null);
    }
    return latest;
  }
}
