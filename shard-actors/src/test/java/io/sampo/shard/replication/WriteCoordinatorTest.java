package io.sampo.shard.replication;

import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static io.sampo.shard.replication.ThreeReplicas.OTHER;
import static io.sampo.shard.replication.ThreeReplicas.SELF;
import static io.sampo.shard.replication.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.Reach;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.ShardLeader;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.replication.LeaderWrite.Order;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.schema.CollectionSettings;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteCoordinatorTest {
  private static final PeerId THIRD = new PeerId(3);
  private static final UpdateOperation DELETE =
      new UpdateOperation.DeletePoints(List.of(PointId.num(1)));
  private static final WriteCompletionFutures STORED =
      progress(CompletableFuture.completedFuture(1L));
  private static final WriteCompletionFutures LOST =
      progress(CompletableFuture.failedFuture(new IllegalStateException("lost")));

  @ParameterizedTest
  @CsvSource({"NONE, true", "NONE, false", "EXCLUSIVE, false"})
  void aWriteIsAcknowledgedOnlyOnceAFailedReplicaIsDead(Order order, boolean await) {
    var shard = new Shard(1, ACTIVE, ACTIVE, DEAD);
    var response = shard.write(DELETE, order, await);

    shard.send(Map.of(OTHER, LOST));
    assertThat(response).isNotDone();
    shard.committed.agree(ACTIVE, DEAD, DEAD);

    assertThat(response).isCompleted();
  }

  @Test
  void aWriteFailsIfAReplicaHasBecomeInSyncWithoutIt() {
    var shard = new Shard(1, ACTIVE, ACTIVE, DEAD);
    var response = shard.write(DELETE, Order.NONE, true);

    shard.send(Map.of(OTHER, LOST));
    shard.committed.agree(ACTIVE, DEAD, ACTIVE);

    assertFails(response, "it became complete meanwhile");
  }

  @Test
  void aWriteFailsIfItsLeaderIsDemotedWhileItWaits() {
    var shard = new Shard(1, ACTIVE, ACTIVE, DEAD);
    var response = shard.write(DELETE, Order.NONE, true);

    shard.send(Map.of(OTHER, LOST));
    shard.demotions++;
    shard.committed.agree(ACTIVE, DEAD, DEAD);

    assertFails(response, "was deactivated meanwhile");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aMinorityAcknowledgesNoWriteThatAReplicaLacks(boolean await) {
    var shard = new Shard(1, ACTIVE, ACTIVE, DEAD);
    shard.reach = Reach.MINORITY;

    var response = shard.write(DELETE, Order.NONE, await);
    shard.send(Map.of(OTHER, LOST));
    assertFails(response, "deactivation timed out");

    assertFails(shard.write(DELETE, Order.NONE, await), "deactivation timed out");
  }

  @Test
  void aHalfAcknowledgesOnlyMergeableWritesOnItsOwn() {
    var shard = new Shard(1, ACTIVE, ACTIVE, DEAD);
    shard.reach = Reach.HALF;

    var plain = shard.write(DELETE, Order.SERIAL, true);
    var merge = shard.write(new UpdateOperation.MergePoints(List.of()), Order.NONE, true);
    var exclusive = shard.write(DELETE, Order.EXCLUSIVE, true);
    shard.send(Map.of(OTHER, LOST));

    assertThat(plain).isCompleted();
    assertFails(merge, "deactivation timed out");
    assertFails(exclusive, "deactivation timed out");
  }

  @ParameterizedTest
  @CsvSource({"NONE", "EXCLUSIVE"})
  void onlyABarrierIsExemptFromTheMinimumOfInSyncReplicas(Order order) {
    var shard = new Shard(1, ACTIVE, DEAD, DEAD);
    shard.committed.commit(
        0, ShardLeader.NONE, new CollectionSettings(Map.of("sampo_min_in_sync", 2)));
    var barrier = shard.write(ReplicaWriteRequest.NO_OP, order, true);
    var write = shard.write(DELETE, order, true);

    shard.send(Map.of());

    assertThat(barrier).isCompleted();
    assertFails(write, "sampo_min_in_sync");
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void aListenerDelaysOnlyAWriteWhoseFactorNeedsIt(int writeFactor, boolean isAcknowledged) {
    var shard = new Shard(writeFactor, ACTIVE, ACTIVE, LISTENER);
    var response = shard.write(DELETE, Order.NONE, true);

    shard.send(Map.of(OTHER, STORED, THIRD, progress(new CompletableFuture<>())));

    assertThat(response.isDone()).isEqualTo(isAcknowledged);
  }

  @Test
  void aQueuedWriteWithoutWaitFailsIfItSkipsAReplicaThatItsFactorNeeds() {
    var shard = new Shard(2, ACTIVE, ACTIVE, DEAD);
    shard.reach = Reach.HALF;
    var response = shard.write(DELETE, Order.NONE, false);

    shard.sets.disable(SHARD, OTHER);
    shard.send(Map.of());

    assertFails(response, "Too few replicas");
  }

  @Test
  void thatWriteIsAcknowledgedOnceTheSkippedReplicaIsDead() {
    var shard = new Shard(2, ACTIVE, ACTIVE, DEAD);
    var response = shard.write(DELETE, Order.NONE, false);

    shard.sets.disable(SHARD, OTHER);
    shard.send(Map.of());
    assertThat(response).isNotDone();
    shard.committed.agree(ACTIVE, DEAD, DEAD);

    assertThat(response).isCompleted();
  }

  private static void assertFails(CompletableFuture<UpdateResult> response, String reason) {
    assertThatThrownBy(() -> response.getNow(null)).hasMessageContaining(reason);
  }

  private static WriteCompletionFutures progress(CompletableFuture<Long> result) {
    return new WriteCompletionFutures(result, result);
  }

  /** Returns an implementation whose methods return the value for their name. */
  private static <T> T stub(Class<T> type, Function<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.apply(method.getName())));
  }

  /** A shard on three peers. The first leads, and stores every write. No timer fires. */
  private static final class Shard implements Scheduler {
    final ThreeReplicas committed;
    final ReplicaSetTracker sets;
    Reach reach = Reach.MAJORITY;
    int demotions;
    private final CompletableFuture<List<RemoteWriteCompletionFutures>> copies =
        new CompletableFuture<>();
    private final WriteCoordinator coordinator;

    Shard(int writeFactor, ReplicaState... states) {
      committed = new ThreeReplicas(writeFactor, states);
      sets = new ReplicaSetTracker(committed, SELF, true);
      var peers =
          stub(
              ClusterMembershipView.class,
              name ->
                  switch (name) {
                    case "hasQuorum" -> reach == Reach.MAJORITY;
                    case "reach" -> reach;
                    case "health" -> PeerHealth.HEALTHY;
                    default -> CompletableFuture.completedFuture(null);
                  });
      var client = stub(ReplicaClient.class, _ -> new CompletableFuture<>());
      var deactivator =
          new ReplicaDeactivator(
              sets, (_, _, _, _, _) -> new CompletableFuture<>(), client, peers, this, this);
      coordinator = new WriteCoordinator(sets, deactivator, peers, this);
    }

    /** Submits a write, which stays in the leader's queue until {@link #send}. */
    CompletableFuture<UpdateResult> write(UpdateOperation operation, Order order, boolean await) {
      var submitted =
          new ReplicatedWriteFutures(
              STORED, copies, CompletableFuture.completedFuture(WriteEffect.NONE));
      var writes = stub(ReplicaWrites.class, _ -> submitted);
      var local = stub(ReplicaHandle.class, name -> name.equals("writes") ? writes : demotions);
      var options = new WriteOptions(await, WriteOptions.Ordering.WEAK, null);
      return coordinator
          .write(
              SHARD,
              local,
              new ReplicaWriteRequest.Resolved(operation),
              options,
              WriteTerms.NONE,
              order)
          .toCompletableFuture();
    }

    /** Sends the queued writes to these replicas. */
    void send(Map<PeerId, WriteCompletionFutures> progress) {
      copies.complete(
          progress.entrySet().stream()
              .map(copy -> new RemoteWriteCompletionFutures(copy.getKey(), copy.getValue()))
              .toList());
    }

    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {}

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }
}
