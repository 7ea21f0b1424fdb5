package io.sampo.cluster.peer;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.resize;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.cluster.control.catalog.CatalogFixtures.withShards;
import static io.sampo.cluster.peer.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.backup.restore.RestoreClient;
import io.sampo.cluster.backup.restore.RestoreJob;
import io.sampo.cluster.backup.schedule.BackupScheduler;
import io.sampo.cluster.backup.schedule.BackupSchedules;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.LocalSupervisors;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.placement.resharding.ReshardingJob;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.StepResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real supervisors, jobs and catalog rules; the peers that do the work are fakes. */
@Timeout(20)
class JobHandoverTest {
  private static final ActorTestKit ACTORS = ActorTestKit.create();
  private static final PeerId PEER = new PeerId(1);
  private static final List<RestoreStage> RESTORE_STAGES =
      List.of(
          RestoreStage.VALIDATING,
          RestoreStage.PREPARING,
          RestoreStage.COPYING,
          RestoreStage.INSTALLING,
          RestoreStage.REPLAYING,
          RestoreStage.REPLICATING,
          RestoreStage.FINISHED);

  /** A job whose first host is stopped in the first state that satisfies {@code isAtStage}. */
  record Handover(
      String name,
      CatalogState start,
      Function<Host, CollectionJob> job,
      Predicate<CatalogState> isAtStage,
      Predicate<CatalogState> isFinished) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** One peer's access to the catalog. Its commits get lost once {@code hangs} holds. */
  record Host(Catalog catalog, Predicate<CatalogState> hangs, AtomicBoolean hasHung) {
    Host(Catalog catalog, Predicate<CatalogState> hangs) {
      this(catalog, hangs, new AtomicBoolean());
    }

    CompletionStage<Boolean> commit(CatalogCommand command) {
      synchronized (catalog) {
        if (hangs.test(catalog.state())) {
          hasHung.set(true);
          return new CompletableFuture<>();
        }
        catalog.publish(after(catalog.state(), command));
        return CompletableFuture.completedStage(true);
      }
    }

    ActorRef<LocalSupervisors.Command> start(CollectionJob job) {
      var supervisors =
          ACTORS.spawn(
              LocalSupervisors.create(
                  new CollectionSupervisor.Dependencies(
                      catalog, List.of(job), System::nanoTime, CollectionSupervisor.IDLE_TIMEOUT)));
      supervisors.tell(LocalSupervisors.Command.WAKE);
      return supervisors;
    }
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  static Stream<Handover> handovers() {
    return Stream.of(
            Stream.of(ReshardingStage.values()).map(JobHandoverTest::resharding),
            Stream.of(RestoreStage.values())
                .filter(RestoreStage::isRunning)
                .map(JobHandoverTest::restore),
            Stream.of(recovery(), backup()))
        .flatMap(jobs -> jobs);
  }

  @ParameterizedTest
  @MethodSource("handovers")
  void aNewHostFinishesTheJob(Handover handover) {
    var catalog = new Catalog(handover.start(), SystemScheduler.INSTANCE);
    var first = new Host(catalog, handover.isAtStage());
    var stopped = first.start(handover.job().apply(first));
    await(first.hasHung()::get);
    ACTORS.stop(stopped);
    assertThat(handover.isFinished().test(catalog.state())).isFalse();

    var second = new Host(catalog, _ -> false);
    var running = second.start(handover.job().apply(second));

    await(() -> handover.isFinished().test(catalog.state()));
    ACTORS.stop(running);
  }

  @Test
  void aJobIsIdleUntilItsPeerIsReady() {
    var state = backup().start();
    var ready = new CompletableFuture<Void>();
    var job =
        backup()
            .job()
            .apply(new Host(new Catalog(state, SystemScheduler.INSTANCE), _ -> false))
            .after(ready);
    assertThat(job.dueCollections(state)).isEmpty();

    ready.complete(null);

    assertThat(job.dueCollections(state)).containsExactly(COLLECTION_ID);
  }

  private static Handover resharding(ReshardingStage stage) {
    var shrinking = after(withShards(2), resize(2, 1));
    boolean aborts = stage == ReshardingStage.ABORTING;
    return new Handover(
        "resharding at " + stage,
        aborts
            ? after(shrinking, new CatalogCommand.AbortResharding(COLLECTION_ID, 0, "cancelled"))
            : shrinking,
        host -> ReshardingJob.supervised(reshardingPeers(host)),
        state -> Objects.requireNonNull(entry(state).resharding()).stage() == stage,
        state ->
            entry(state).resharding() == null && entry(state).shards().size() == (aborts ? 2 : 1));
  }

  private static ReshardingClusterClient reshardingPeers(Host host) {
    return (ReshardingClusterClient)
        Proxy.newProxyInstance(
            JobHandoverTest.class.getClassLoader(),
            new Class<?>[] {ReshardingClusterClient.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "commit" -> host.commit((CatalogCommand) arguments[0]).thenAccept(_ -> {});
                  case "migratePoints" -> CompletableFuture.completedFuture(StepResult.DONE);
                  case "versions" -> CompletableFuture.completedFuture(VersionVector.NONE);
                  case "within" -> arguments[1];
                  case "canWork" -> true;
                  case "isListener" -> false;
                  default -> CompletableFuture.completedFuture(null);
                });
  }

  private static Handover restore(RestoreStage stage) {
    boolean discards = stage == RestoreStage.DISCARDING;
    var job = new RestoreEntry.Job(new UUID(7, 7), new RestoreEntry.Source.Snapshot(), 0, 1);
    var first = new RestoreEntry.Step(PEER, discards ? stage : RestoreStage.VALIDATING, 0, 1);
    return new Handover(
        "restore at " + stage,
        after(
            withShards(1), new CatalogCommand.StartRestore(COLLECTION_ID, null, job, first, null)),
        host -> RestoreJob.supervised(new RestorePeers(host, ClusterMembershipView.alone(PEER))),
        state -> restoreOf(state).stage() == stage,
        state ->
            discards
                ? state.collections().isEmpty()
                : restoreOf(state).stage() == RestoreStage.FINISHED);
  }

  private static RestoreEntry restoreOf(CatalogState state) {
    return Objects.requireNonNull(entry(state).restore());
  }

  private record RestorePeers(Host host, ClusterMembershipView members) implements RestoreClient {
    @Override
    public CompletionStage<?> runStep(PeerId peer, UUID collection, long since) {
      var step = restoreOf(host.catalog().state()).step();
      var next = step.at(RESTORE_STAGES.get(RESTORE_STAGES.indexOf(step.stage()) + 1), 0);
      return commit(new CatalogCommand.AdvanceRestore(collection, since, next, null));
    }

    @Override
    public CompletionStage<Optional<PeerId>> findPeerWith(RestoreEntry.Source source) {
      throw new AssertionError("no peer is down");
    }

    @Override
    public CompletionStage<Boolean> commit(CatalogCommand command) {
      return host.commit(command);
    }
  }

  private static Handover recovery() {
    return new Handover(
        "recovery",
        with(List.of(Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.DEAD)), List.of()),
        host ->
            RecoveryScheduler.supervised(
                new RecoveryScheduler.Dependencies(
                    () -> ShardTransferSettings.DEFAULT,
                    _ -> Optional.of(Duration.ZERO),
                    (_, _) -> true,
                    _ -> List.of(),
                    host::commit,
                    System::nanoTime,
                    (_, _) -> false)),
        _ -> true,
        state -> !entry(state).transfers().isEmpty());
  }

  private static Handover backup() {
    var setup = new Host(new Catalog(withShards(1), SystemScheduler.INSTANCE), _ -> false);
    schedules(setup).put("nightly", new BackupSchedule(List.of(), 86_400, 10_800, 2, false));
    return new Handover(
        "scheduled backup",
        setup.catalog().state(),
        host -> new BackupScheduler(schedules(host), new InstantBackups()),
        _ -> true,
        state -> {
          var status =
              schedules(new Host(new Catalog(state, SystemScheduler.INSTANCE), _ -> true))
                  .list()
                  .getFirst();
          return "backup".equals(status.lastBackup());
        });
  }

  private static BackupSchedules schedules(Host host) {
    return new BackupSchedules(
        host.catalog(),
        host::commit,
        InstantSource.fixed(Instant.parse("2026-01-01T12:00:00Z")),
        () -> new UUID(8, 8));
  }

  private record InstantBackups() implements BackupScheduler.Steps {
    @Override
    public CompletionStage<String> backUp(StoredBackupSchedule schedule) {
      return CompletableFuture.completedStage("backup");
    }

    @Override
    public CompletionStage<Void> expire(StoredBackupSchedule schedule, String newest) {
      return CompletableFuture.completedStage(null);
    }
  }
}
