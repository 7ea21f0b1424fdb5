package io.sampo.cluster.data.feed;

import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the next operations of a log from whichever WAL or archive still has them. Blocks. */
final class HistoryFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFetcher.class);

  private static final int MAX_HOLDERS = 4096;

  private final FeedPeers peers;
  private final FeedArchive archive;
  private final InstantSource clock;

  /**
   * By shard, the peer whose WAL last had its old operations. That peer is asked first, which
   * spares the others a search in vain.
   */
  private final Map<ReplicaId, PeerId> holders = new ConcurrentHashMap<>();

  HistoryFetcher(FeedPeers peers, FeedArchive archive, InstantSource clock) {
    this.peers = peers;
    this.archive = archive;
    this.clock = clock;
  }

  /**
   * Reads the next operations of a log in which the round's cursor is behind. The result has at
   * least one operation, or is a gap.
   */
  LogResult fetch(FeedRound round, ShardLog log, long maxBytes, int maxPoints) {
    var entry = round.plan().entry();
    var id = entry.replica(log.shard());
    var known = round.plan().cursor().known(log);
    var source = round.sources().byLog().get(log);
    if (source != null && entry.config().settings().isLinearizable()) {
      FeedPeers.join(peers.of(source.peer()).awaitCommitted(id));
    }
    // If the cursor lacks operations that may be older than the source's WAL, fetch only those.
    // Otherwise a steady flow of new operations would hide that the old ones are gone.
    boolean isOld = source == null || !known.covers(source.head().floor());
    var end = round.end(log);
    var query =
        new HistorySearch.Query(
            known, isOld && source != null ? source.head().floor() : end, maxBytes, maxPoints);
    var order =
        Stream.of(
                Stream.ofNullable(isOld ? holders.get(id) : null)
                    .filter(peers.membership().known()::contains),
                Stream.ofNullable(source).map(FeedPeers.Source::peer),
                peers.membership().known().stream())
            .flatMap(Function.identity())
            .distinct()
            .toList();
    var found = search(id, log, query, order);
    if (found.isEmpty()) {
      return new Gap(log, "operations of shard %s are no longer retained".formatted(log.shard()));
    }
    for (var operation : found) {
      known = known.with(operation.stamp());
    }
    return new LogResult.Operations(log, found, known);
  }

  /**
   * Asks the peers in order, and then the archive, until one has the next operations. An empty
   * result means that all have responded and have none. If one has failed instead, this throws.
   */
  private List<FeedOperation> search(
      ReplicaId id, ShardLog log, HistorySearch.Query query, List<PeerId> order) {
    String failure = null;
    for (var peer : order) {
      if (!peers.membership().allows(PeerUse.CALL, peer)) {
        failure = "peer " + peer + " is down";
        continue;
      }
      try {
        var found = FeedPeers.join(peers.of(peer).history(id, query));
        if (!found.isEmpty()) {
          remember(id, peer, order);
          var now = clock.instant();
          return found.stream().map(logged -> FeedOperation.of(logged, now)).toList();
        }
      } catch (RejectedException | StorageException e) {
        LOG.debug("Cannot search the WAL of peer {} for {}", peer, id, e);
        failure = e.getMessage();
      }
    }
    var archived =
        archive.read(id.collection(), log, query.known(), query.wanted(), query.maxBytes());
    if (archived.isEmpty() && failure != null) {
      throw LocalFeed.unavailable(
          "no peer that responds has the next operations of shard %s: %s"
              .formatted(id.shard(), failure));
    }
    return archived;
  }

  private void remember(ReplicaId id, PeerId peer, List<PeerId> order) {
    if (!peer.equals(order.getFirst())) {
      if (holders.size() >= MAX_HOLDERS) {
        holders.clear();
      }
      holders.put(id, peer);
    }
  }
}
