package io.sampo.shard.replication;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.Replicator;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends new operations to all replicas of the shard that currently receive writes.
 *
 * <p>No client waits for a Listener, so nothing else limits what piles up on the way to a slow one.
 * Its <em>backlog</em> is what it was sent and has not logged. While that is full, it is sent
 * nothing, and {@link AntiEntropy} later has it fetch what it has missed. Thread-safe.
 */
public final class ReplicaSetReplicator implements Replicator {
  /** Timeout of a replication request. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Allows 160 MB/s to a listener that is 100 ms away. */
  static final long MAX_BACKLOG_BYTES = 16L << 20;

  /** The heap that a pending request takes besides its operations. */
  private static final long REQUEST_BYTES = 2_048;

  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final Map<PeerId, Long> backlogBytes = new ConcurrentHashMap<>();

  public ReplicaSetReplicator(ReplicaSetTracker sets, ReplicaClient client) {
    this.sets = sets;
    this.client = client;
  }

  @Override
  public List<List<RemoteWriteCompletionFutures>> send(
      ReplicaId replica, List<OperationLogged> operations, boolean await) {
    var set = sets.of(replica);
    var targets = ReplicaRoutingAndConsistencyRules.targets(set);
    if (operations.isEmpty() || !set.states().containsValue(ReplicaState.LISTENER)) {
      return client.send(targets, replica, operations, await, TIMEOUT);
    }
    var admitted =
        targets.stream()
            .filter(peer ->
                ReplicaRoutingAndConsistencyRules.isAwaited(set, peer)
                    || backlogBytes.getOrDefault(peer, 0L) < MAX_BACKLOG_BYTES)
            .toList();
    var sent = client.send(admitted, replica, operations, await, TIMEOUT);
    for (var copy : sent.getLast()) {
      if (set.isListening(copy.peer())) {
        track(copy, operations);
      }
    }
    return sent;
  }

  private void track(RemoteWriteCompletionFutures copy, List<OperationLogged> operations) {
    long bytes =
        REQUEST_BYTES
            + operations.stream()
                .mapToLong(operation -> OperationSizeEstimator.estimateBytes(operation.update()))
                .sum();
    add(copy.peer(), bytes);
    copy.progress().logged().whenComplete((_, _) -> add(copy.peer(), -bytes));
  }

  private void add(PeerId peer, long bytes) {
    var backlog =
        backlogBytes.merge(
            peer, bytes, (before, more) -> before + more == 0 ? null : before + more);
    assert backlog == null || backlog > 0 : "a backlog of " + backlog + " bytes";
  }
}
