package io.sampo.shard.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.sampo.runtime.ChainedExecutor;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReadPolicy;
import io.sampo.shard.actor.RecordingEngine;
import io.sampo.shard.actor.ReplicaFixture;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.EngineFactory;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.journal.JournalListener;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.testkit.JournalOperation;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.ProcessingPolicy;
import org.apache.pekko.persistence.testkit.ProcessingResult;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalReplicaManagerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final ShardReadRequest.MatchingIds ALL_IDS =
      new ShardReadRequest.MatchingIds(Filter.ALL);
  private static final ReplicaId ID = new ReplicaId(new UUID(7, 7), new ShardId(0));

  /** A replica that has applied ten operations. */
  private static final ReplicaFsmState OTHER =
      ReplicaFsmState.NEW.after(
          10,
          new VersionVector(
              Map.of(new VersionVector.Clock(new PeerId(2), 5), SequenceNumberSet.upTo(10))),
          77,
          VersionToWalOffsetIndex.NONE);

  private final List<RecordingEngine> engines = new CopyOnWriteArrayList<>();
  private final ConcurrentLinkedQueue<Long> truncations = new ConcurrentLinkedQueue<>();
  private final List<OperationLogged> sent = new CopyOnWriteArrayList<>();
  private final List<Path> removed = new CopyOnWriteArrayList<>();
  private final ReplicaRegistry registry =
      new ReplicaRegistry(
          SystemScheduler.INSTANCE, MemoryBudget.unlimited(), _ -> Optional.empty());
  private final CompletableFuture<CompletableFuture<Long>> meanwhile = new CompletableFuture<>();
  private volatile long available = Long.MAX_VALUE;
  private final CompletableFuture<Void> opening = new CompletableFuture<>();
  private volatile CompletableFuture<Void> mayOpen = CompletableFuture.completedFuture(null);
  private volatile boolean readable = true;
  private volatile boolean broken;
  private volatile @Nullable StorageFailure openFails;
  private volatile boolean replayFails;
  private volatile boolean truncates;
  private volatile long incarnation;
  private volatile long incarnationOfFiles;
  private volatile boolean fresh = true;
  private volatile Optional<String> recoveryMode = Optional.empty();
  private ActorTestKit kit =
      ActorTestKit.create(
          PersistenceTestKitPlugin.getInstance().config().withFallback(ConfigFactory.load()));
  private final ExecutorService pool = Executors.newFixedThreadPool(3);
  private ExecutorService smallApplies = new ChainedExecutor("small-applies", 2);
  private ActorRef<LocalReplicaManager.Command> host = kit.system().ignoreRef();

  private volatile Supplier<CompletableFuture<Boolean>> isReplaceable =
      () -> CompletableFuture.completedFuture(true);

  @BeforeEach
  void start() {
    startHost();
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    pool.shutdownNow();
    smallApplies.shutdownNow();
  }

  private void truncate(String pid, long to) {
    truncations.add(to);
    if (truncates || to == Long.MAX_VALUE) {
      var nobody = Adapter.toClassic(kit.system().ignoreRef());
      Persistence.get(Adapter.toClassic(kit.system()))
          .journalFor("", ConfigFactory.empty())
          .tell(new JournalProtocol.DeleteMessagesTo(pid, to, nobody), nobody);
    }
  }

  private void startHost() {
    var factory =
        new EngineFactory() {
          @Override
          public ShardEngine open(Path folder, CollectionConfig config) {
            opening.complete(null);
            await(mayOpen);
            if (broken) {
              throw new StorageException(new StorageFailure.Corrupt(folder, 0, "torn"));
            }
            var failure = openFails;
            if (failure != null) {
              throw new StorageException(failure);
            }
            var engine = fresh ? new RecordingEngine() : engines.getLast().reopen();
            engine.broken = replayFails;
            fresh = false;
            engines.add(engine);
            return engine;
          }
        };
    var folders =
        new ReplicaFolders() {
          @Override
          public void opened(LocalReplicaAssignment replica) {}

          @Override
          public CompletionStage<Boolean> isReplaceable(LocalReplicaAssignment replica) {
            return isReplaceable.get();
          }

          @Override
          public long adopt(
              LocalReplicaAssignment replica, Path frozen, BinaryOperator<byte[]> replicaState) {
            if (broken) {
              broken = false;
              throw new StorageException(new StorageFailure.Corrupt(frozen, 0, "torn"));
            }
            var engine = engines.getLast();
            assertThat(engine.closed).isTrue();
            engine.kept = replicaState.apply(engine.kept, ReplicaStateCodec.write(OTHER));
            engine.ids.clear();
            engine.ids.add(PointId.num(1000));
            meanwhile.complete(submit(upsert(2)).here().applied().toCompletableFuture());
            return incarnationOfFiles;
          }

          @Override
          public long claim(LocalReplicaAssignment replica) {
            if (fresh) {
              incarnationOfFiles = incarnation;
            }
            return incarnationOfFiles;
          }

          @Override
          public boolean release(LocalReplicaAssignment replica) {
            truncate(replica.id().persistenceId(), Long.MAX_VALUE);
            removed.add(replica.folder());
            broken = false;
            fresh = true;
            return true;
          }
        };
    var settings =
        new ReplicaSettings(
            Duration.ofMillis(50),
            1 << 20,
            (use, _) -> use == DiskBudget.Use.DELETION ? Long.MAX_VALUE : available,
            (pid, to) -> truncate(pid, to),
            new ReplicaFixture.NoHistory(),
            this::send,
            (_, _) -> Long.MAX_VALUE,
            new PeerId(1),
            InstantSource.system());
    host =
        kit.spawn(
            LocalReplicaManager.create(
                new LocalReplicaManager.Setup(
                    factory,
                    folders,
                    registry,
                    settings,
                    new ReadPolicy(_ -> readable, _ -> Optional.empty(), (_, view) -> view),
                    recoveryMode,
                    pool,
                    _ -> pool,
                    smallApplies,
                    _ -> pool,
                    _ -> pool,
                    ResidencySettings.UNLIMITED,
                    () -> false)));
  }

  @Test
  void aWantedReplicaServesAndUpdatesBecomeVisibleInOrder() {
    want(true);
    var all = new ArrayList<CompletableFuture<Long>>();
    for (long id = 1; id <= 500; id++) {
      all.add(submit(upsert(id)).here().applied().toCompletableFuture());
    }
    all.forEach(LocalReplicaManagerTest::await);
    assertThat(engines.getLast().numbers())
        .isEqualTo(LongStream.rangeClosed(1, 500).boxed().toList());
    assertThat(await(all.getLast())).isEqualTo(await(all.getFirst()) + 499);
  }

  @Test
  void theLogNamesTheReplicaWhoseStateChanges() {
    LoggingTestKit.info("shard: Initializing -> Active")
        .expect(kit.system(), () -> await(wantIn(ReplicaState.ACTIVE)));
  }

  private CompletableFuture<Void> adopt() {
    return adopt(() -> true);
  }

  private CompletableFuture<Void> adopt(BooleanSupplier wanted) {
    var done = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Adopt(ID, Path.of("frozen"), wanted, done));
    return done;
  }

  @Test
  void aReplicaThatIsNotToBeReplacedAnyMoreKeepsItsOwnFiles() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());

    assertThat(adopt(() -> false)).failsWithin(PATIENCE);

    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 2L);
  }

  @Test
  void aReplicaTakesOverTheFilesOfAnotherAndWhatItKnew() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    await(adopt());
    await(await(meanwhile));

    assertThat(engines.getLast().numbers()).contains(1000L, 2L).doesNotContain(1L);
    var now = await(handle().log().fsmState().toCompletableFuture());
    assertThat(now.versionVector().covers(OTHER.versionVector())).isTrue();
    assertThat(now.versionVector().of(new VersionVector.Clock(new PeerId(1), 1)).has(1)).isFalse();
    assertThat(now.coverage().merged()).isEqualTo(OTHER.versionVector());
    assertThat(now.state()).isEqualTo(ReplicaState.ACTIVE);
  }

  @Test
  void aReplicaStaysAsItIsWhereTheFilesCannotBeTakenOver() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    broken = true;
    assertThatThrownBy(() -> await(adopt())).hasRootCauseInstanceOf(StorageException.class);
    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 2L);
  }

  @Test
  void theLastOperationIsTheLatestThatWasLogged() {
    want(true);
    long before = handle().log().lastOperation();
    assertThat(before).as("it became Active").isPositive();
    long first = await(submit(upsert(1)).here().logged().toCompletableFuture());
    assertThat(first).isEqualTo(before + 1);
    assertThat(handle().log().lastOperation()).isEqualTo(first);

    PersistenceTestKit.create(kit.system()).failNextPersisted();
    assertThatThrownBy(() -> await(submit(upsert(2)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
    assertThat(handle().log().lastOperation()).isEqualTo(first);

    var known = await(handle().log().fsmState().toCompletableFuture()).versionVector();
    await(handle().writes().adopt(known, 1).toCompletableFuture());
    assertThat(handle().log().lastOperation()).isEqualTo(first + 1);

    wantIn(ReplicaState.DEAD);
    eventually(() -> handle().state() == ReplicaState.DEAD);
    assertThat(handle().log().lastOperation()).isEqualTo(first + 2);
  }

  @Test
  void theLastOperationIsKnownAgainWhenTheLogIsReplayed() {
    want(true);
    long logged = await(submit(upsert(1)).here().applied().toCompletableFuture());
    var stopped = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Stop(stopped));
    await(stopped);

    startHost();
    want(true);
    assertThat(handle().log().lastOperation()).isEqualTo(logged);
  }

  @Test
  void aConditionalUpdateSeesAllBeforeItAndNothingAfterIt() {
    want(true);
    for (long id = 1; id <= 50; id++) {
      submit(upsert(id));
    }
    var clear =
        submit(
            new ReplicaWriteRequest.Conditional((view, _) ->
                new ReplicaWriteRequest.Resolved(
                    new UpdateOperation.DeletePoints(
                        view.readSync(ALL_IDS, Deadline.in("test", PATIENCE))))));
    var last = submit(upsert(99));
    await(clear.here().applied().toCompletableFuture());
    await(last.here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(99L);
  }

  @Test
  void anUpdateThatCannotBeResolvedFailsAloneAndIsNotLogged() {
    want(true);
    var bad =
        submit(
            new ReplicaWriteRequest.Conditional((_, _) -> {
              throw new IllegalStateException("no");
            }));
    var good = submit(upsert(1));
    assertThatThrownBy(() -> await(bad.here().logged().toCompletableFuture()))
        .hasRootCauseMessage("no");
    await(good.here().applied().toCompletableFuture());
  }

  @Test
  void anUpdateThatMustNotBeginAnyMoreIsRejectedAndNotLogged() {
    want(true);
    var late =
        registry
            .find(ID)
            .orElseThrow()
            .writes()
            .submit(upsert(1), true, WriteTerms.when(() -> false));
    assertThatThrownBy(() -> await(late.here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("too late");
    assertThat(await(late.copies().toCompletableFuture())).isEmpty();
    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(2L);
  }

  @Test
  void anEngineThatFailedIsOpenedAnewAndWhatWasLoggedComesBack() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    engines.getLast().broken = true;
    var lost = submit(upsert(2));
    await(lost.here().logged().toCompletableFuture());
    assertThatThrownBy(() -> await(lost.here().applied().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
    eventually(() -> engines.size() == 2 && engines.getLast().numbers().equals(List.of(1L, 2L)));
    assertThat(engines.getFirst().closed).isTrue();
    await(submit(upsert(3)).here().applied().toCompletableFuture());
  }

  @Test
  void aBugInOneOperationFailsItAloneAndTheReplicaGoesOn() {
    want(true);
    long first = await(submit(upsert(1)).here().applied().toCompletableFuture());
    engines.getLast().bugAt = first + 1;
    assertThatThrownBy(() -> await(submit(upsert(2)).here().applied().toCompletableFuture()))
        .hasRootCauseMessage("a bug");
    await(submit(upsert(3)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 3L);
  }

  @Test
  void aFaultOfTheDiskUnderAMappingOpensTheEngineAnew() {
    want(true);
    engines.getLast().error = new InternalError("a fault occurred in an unsafe memory access");
    assertThatThrownBy(() -> await(submit(upsert(1)).here().applied().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("shard cannot be read or written: a fault occurred");
    eventually(() -> engines.size() == 2 && engines.getLast().numbers().equals(List.of(1L)));
    await(submit(upsert(2)).here().applied().toCompletableFuture());
  }

  @Test
  void anOperationThatOverflowsTheStackFailsAlone() {
    want(true);
    engines.getLast().error = new StackOverflowError();
    assertThatThrownBy(() -> await(submit(upsert(1)).here().applied().toCompletableFuture()))
        .hasRootCauseInstanceOf(StackOverflowError.class);
    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines).hasSize(1);
  }

  @Test
  void anErrorOfTheWholeProcessIsLeftToTheThread() {
    var uncaught = new CompletableFuture<Throwable>();
    smallApplies = new ChainedExecutor("small-applies", 2, (_, error) -> uncaught.complete(error));
    startHost();
    want(true);
    var error = new OutOfMemoryError("Cannot reserve direct buffer memory");
    engines.getLast().error = error;
    submit(upsert(1));
    assertThat(await(uncaught)).isSameAs(error);
  }

  @Test
  void aFullDiskRejectsUpdatesBeforeTheyAreLoggedAndTakesThemAgainLater() {
    want(true);
    available = 0;
    assertThatThrownBy(() -> await(submit(upsert(1)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("Insufficient storage");
    available = Long.MAX_VALUE;
    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(2L);
  }

  @Test
  void aFullDiskTakesTheDeletionsAmongItsUpdates() {
    want(true);
    available = 0;
    var deletion = new UpdateOperation.DeletePoints(List.of(PointId.num(1)));

    var before = submit(upsert(1)).here().logged().toCompletableFuture();
    var deleted = submit(new ReplicaWriteRequest.Resolved(deletion)).here().logged();
    var after = submit(upsert(2)).here().logged().toCompletableFuture();

    assertThat(await(deleted.toCompletableFuture())).isPositive();
    assertThatThrownBy(() -> await(before)).hasMessageContaining("Insufficient storage");
    assertThatThrownBy(() -> await(after)).hasMessageContaining("Insufficient storage");
  }

  @Test
  void aFailedJournalFailsTheUpdateAndTheReplicaGoesOn() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    PersistenceTestKit.create(kit.system()).failNextPersisted();
    assertThatThrownBy(() -> await(submit(upsert(2)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
    await(submit(upsert(3)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 3L);
  }

  @Test
  void aWriteThatTheJournalRejectsFailsAloneAndTheReplicaGoesOn() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    PersistenceTestKit.create(kit.system()).rejectNextPersisted();
    assertThatThrownBy(() -> await(submit(upsert(2)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
    await(submit(upsert(3)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 3L);
  }

  @Test
  void updatesDoNotWaitForAWalThatStaysFull() {
    want(true);
    var journal = PersistenceTestKit.create(kit.system());
    var full = new StorageException(new StorageFailure.DiskFull(Path.of("index"), 0));
    journal.withPolicy(
        new ProcessingPolicy<>() {
          @Override
          public ProcessingResult tryProcess(String id, JournalOperation operation) {
            return org.apache.pekko.persistence.testkit.StorageFailure.create(full);
          }
        });
    assertThatThrownBy(() -> await(submit(upsert(1)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);

    assertThatThrownBy(() -> await(submit(upsert(2)).here().logged().toCompletableFuture()))
        .rootCause()
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.rejection()).isInstanceOf(Rejection.InsufficientStorage.class));
  }

  @Test
  void aReplicaOpensOnceItsWalDoes(@TempDir Path folder) throws IOException {
    var lock = Files.createSymbolicLink(folder.resolve("lock"), Path.of("lock"));
    startHostOnRealLog(folder);
    await(wantIn(ReplicaState.ACTIVE));
    assertThat(handle().isBlocked()).isTrue();

    Files.delete(lock);
    eventually(() -> handle().isOpen());
  }

  private void startHostOnRealLog(Path folder) {
    kit.shutdownTestKit();
    kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "pekko.persistence.journal.plugin",
                        "sampo.journal",
                        "sampo.journal.dir",
                        folder.toString(),
                        "sampo.journal.buffer-bytes",
                        4096,
                        "sampo.journal.max-write-bytes",
                        4096))
                .withFallback(ConfigFactory.load()));
    JournalExtension.install(kit.system(), _ -> Long.MAX_VALUE, new Unobserved(), Set::of);
    startHost();
  }

  @Test
  void aWriteAboveTheLimitOfTheRealLogFailsAloneAndTheReplicaGoesOn(@TempDir Path folder) {
    startHostOnRealLog(folder);
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    var large =
        new UpdateOperation.Upsert(
            List.of(new Point(PointId.num(2), Map.of(), new Payload(new byte[5000]))));
    assertThatThrownBy(() ->
            await(
                submit(new ReplicaWriteRequest.Resolved(large))
                    .here()
                    .logged()
                    .toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
    await(submit(upsert(3)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 3L);
  }

  @Test
  void aReplicaWhoseLogWasTruncatedGoesOnAfterAFailedWrite() {
    truncates = true;
    want(true);
    // first with a fully truncated WAL, then with entries remaining
    for (long id : List.of(1L, 3L)) {
      long operation = await(submit(upsert(id)).here().applied().toCompletableFuture());
      eventually(() -> truncations.contains(operation));
      PersistenceTestKit.create(kit.system()).failNextPersisted();
      assertThatThrownBy(() -> await(submit(upsert(2)).here().logged().toCompletableFuture()))
          .hasRootCauseInstanceOf(RejectedException.class);
    }
    long last = await(submit(upsert(4)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).containsExactly(1L, 3L, 4L);
    eventually(() -> truncations.contains(last));
  }

  @Test
  void commandsKeepTheirOrderAfterALargeWriteHasFailed() {
    want(true);
    var replica = registry.find(ID).orElseThrow();
    PersistenceTestKit.create(kit.system()).failNextNPersisted(2);
    for (int updates : List.of(1, 500)) { // the 500 updates queue up while the actor restarts
      var logged =
          LongStream.range(0, updates)
              .mapToObj(id -> submit(upsert(id)).here().logged().toCompletableFuture())
              .toArray(CompletableFuture[]::new);
      assertThatThrownBy(() -> await(CompletableFuture.allOf(logged)))
          .hasRootCauseInstanceOf(RejectedException.class);
    }

    for (long id = 0; id < 20; id++) {
      var logged = submit(upsert(id)).here().logged().toCompletableFuture();
      var meanwhileAsked = replica.log().fsmState();
      await(logged);
      await(replica.log().fsmState().toCompletableFuture());
      assertThat(meanwhileAsked).isDone();
    }
  }

  @Test
  void aStateThatCouldNotBeLoggedIsLoggedLater() {
    PersistenceTestKit.create(kit.system()).failNextPersisted();

    want(true);

    eventually(() -> registry.find(ID).orElseThrow().state() == ReplicaState.ACTIVE);
  }

  @Test
  void aReplicaThatFailedToLogAReplicatedWriteReportsTheGapFirst() {
    var lacking = new CopyOnWriteArrayList<ReplicaId>();
    registry.onMissedWrite(lacking::add);
    want(true);
    available = 0;
    submit(upsert(1)).here().logged().handle((_, _) -> null).toCompletableFuture().join();
    assertThat(lacking).as("others were not asked yet").isEmpty();
    submit(new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 1, 1, 1), update(1)))
        .here()
        .logged()
        .handle((_, _) -> assertThat(lacking).hasSize(1))
        .toCompletableFuture()
        .join();

    available = Long.MAX_VALUE;
    PersistenceTestKit.create(kit.system()).failNextPersisted();
    submit(upsert(2))
        .here()
        .logged()
        .handle((_, _) -> assertThat(lacking).hasSize(2))
        .toCompletableFuture()
        .join();
  }

  @Test
  void aFlushTruncatesTheLogUpToWhatItMadeDurable() {
    want(true);
    long operation = await(submit(upsert(1)).here().applied().toCompletableFuture());
    eventually(() -> truncations.contains(operation));
    assertThat(engines.getLast().flushed).isEqualTo(operation);
  }

  @Test
  void anUnwantedReplicaIsClosedAndItsFolderAndLogAreRemoved() {
    want(true);
    host.tell(
        new LocalReplicaManager.Command.SetDesired(
            List.of(), List.of(ID), new CompletableFuture<>()));
    eventually(() -> removed.equals(List.of(Path.of("shard"))));
    assertThat(engines.getLast().closed).isTrue();
    assertThat(truncations).contains(Long.MAX_VALUE);
    assertThat(registry.find(ID)).isEmpty();
  }

  @Test
  void aDeadReplicaServesNoReadsAndTakesNoWrites() {
    want(true);
    wantIn(ReplicaState.DEAD);
    eventually(() -> registry.find(ID).orElseThrow().state() == ReplicaState.DEAD);
    assertThat(registry.find(ID).orElseThrow().reads().view()).isEmpty();
    assertThatThrownBy(() -> await(submit(upsert(1)).here().logged().toCompletableFuture()))
        .hasRootCauseInstanceOf(RejectedException.class);
  }

  @Test
  void stoppingFlushesAndClosesEverything() {
    want(true);
    long operation = await(submit(upsert(1)).here().applied().toCompletableFuture());
    var stopped = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Stop(stopped));
    await(stopped);
    assertThat(engines.getLast().flushed).isEqualTo(operation);
    assertThat(engines.getLast().closed).isTrue();
  }

  @Test
  void newOperationsAreSentOnceAndCopiedOnesAreNot() {
    want(true);
    var submission = submit(upsert(1));
    await(submission.here().applied().toCompletableFuture());
    assertThat(await(submission.copies().toCompletableFuture())).hasSize(1);
    assertThat(sent).hasSize(1);
    var stamp = sent.getFirst().stamp();
    assertThat(stamp.tick()).isEqualTo(1);
    var copied = new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 5, 1, 9), nothing());
    await(submit(copied).here().applied().toCompletableFuture());
    var again = submit(copied);
    await(again.here().applied().toCompletableFuture());
    assertThat(await(again.copies().toCompletableFuture())).isEmpty();
    assertThat(sent).hasSize(1);
    var replica = await(handle().log().fsmState().toCompletableFuture());
    assertThat(replica.versionVector().has(stamp)).isTrue();
    assertThat(replica.versionVector().has(new Stamp(new PeerId(2), 5, 1, 9))).isTrue();
  }

  @Test
  void aRestartedReplicaUsesAnotherClockAndNeverAnEarlierTime() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    await(
        submit(new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 5, 1, 1L << 62), nothing()))
            .here()
            .applied()
            .toCompletableFuture());
    engines.getLast().broken = true;
    assertThatThrownBy(() -> await(submit(upsert(2)).here().applied().toCompletableFuture()))
        .isNotNull();
    eventually(() -> engines.size() == 2);
    await(submit(upsert(3)).here().applied().toCompletableFuture());
    assertThat(sent.getLast().stamp().clock()).isGreaterThan(sent.getFirst().stamp().clock());
    assertThat(sent.getLast().stamp().hlt()).isGreaterThan(1L << 62);
  }

  @Test
  void doesNotServeWhileOtherReplicasMayBeAhead() {
    await(wantIn(ReplicaState.ACTIVE, false));
    assertThat(handle().reads().view()).isEmpty();
    assertThat(handle().leads()).isFalse();
    handle().freshness().markCaughtUp();
    assertThat(handle().reads().view()).isPresent();
    assertThat(handle().leads()).isTrue();
    handle().freshness().markStale();
    assertThat(handle().reads().view()).isEmpty();
  }

  @Test
  void aNewReplicaHasArrivedWhenAllAgreedOnItAndItIsConfirmed() {
    await(wantIn(ReplicaState.INITIALIZING, false));
    var arrival = handle().reads().arrival().toCompletableFuture();
    assertThat(arrival).isNotDone();
    wantIn(ReplicaState.ACTIVE, false);
    eventually(() -> handle().state() == ReplicaState.ACTIVE);
    assertThat(arrival).isNotDone();
    handle().freshness().markCaughtUp();
    assertThat(arrival).isDone();

    handle().freshness().markStale();
    assertThat(handle().reads().arrival().toCompletableFuture()).isDone();
  }

  @Test
  void inRecoveryModeNothingIsOpenedAndAllIsRejectedWithItsReason() {
    recoveryMode = Optional.of("low on memory");
    startHost();
    await(wantIn(ReplicaState.ACTIVE));
    assertThat(engines).isEmpty();
    assertThat(handle().reads().view()).isEmpty();
    assertThatThrownBy(
            () -> handle().reads().data().readSync(ALL_IDS, Deadline.in("test", PATIENCE)))
        .hasMessageContaining("Failed to scroll,  low on memory");
    assertThatThrownBy(() -> await(submit(upsert(1)).here().logged().toCompletableFuture()))
        .hasMessageContaining("Failed to Update Points,  low on memory");
    wantIn(ReplicaState.RECOVERY);
    eventually(() -> handle().state() == ReplicaState.RECOVERY);
    assertThat(removed).isEmpty();
    host.tell(
        new LocalReplicaManager.Command.SetDesired(
            List.of(), List.of(ID), new CompletableFuture<>()));
    eventually(() -> removed.equals(List.of(Path.of("shard"))));
    assertThat(registry.find(ID)).isEmpty();
  }

  @Test
  void damagedDataAreLeftOutUntilTheReplicaIsRecovered() {
    await(wantIn(ReplicaState.ACTIVE));
    long before = await(submit(upsert(1)).here().applied().toCompletableFuture());
    broken = true;
    engines.getLast().broken = true;
    assertThatThrownBy(() -> await(submit(upsert(2)).here().applied().toCompletableFuture()))
        .isNotNull();
    eventually(() -> handle().damage().isPresent());
    assertThat(handle().damage().orElseThrow()).contains("torn");

    wantIn(ReplicaState.RECOVERY);
    eventually(() -> handle().isOpen() && handle().state() == ReplicaState.RECOVERY);
    assertThat(removed).containsExactly(Path.of("shard"));
    var copied = new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 5, 1, 9), nothing());
    assertThat(await(submit(copied).here().applied().toCompletableFuture())).isGreaterThan(before);
    assertThat(engines.getLast().numbers()).isEmpty();
  }

  @Test
  void aReplicaWhoseFileIsMissingIsSetAsideAndServesOnceTheFileIsBack() {
    openFails = new StorageFailure.Lost(Path.of("rows"), "missing");
    await(wantIn(ReplicaState.ACTIVE));
    assertThat(handle().damage().orElseThrow()).contains("shard 0 is set aside", "rows");

    openFails = null;
    eventually(() -> handle().reads().view().isPresent());
    assertThat(handle().damage()).isEmpty();
    assertThat(removed).isEmpty();
  }

  @Test
  void aReplicaThatLacksDescriptorsIsNeitherReplacedNorSalvagedAndOpensByItself() {
    openFails = new StorageFailure.Unavailable(Path.of("rows"), "Too many open files");
    await(wantIn(ReplicaState.RECOVERY));

    assertThat(removed).isEmpty();
    assertThat(handle().isBlocked()).isTrue();
    assertThat(handle().damage().orElseThrow())
        .contains("Too many open files")
        .doesNotContain("salvage");
    var held = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Hold(ID, held));
    assertThatThrownBy(() -> await(held)).hasMessageContaining("set aside");

    openFails = null;
    eventually(() -> handle().isOpen());
    assertThat(removed).isEmpty();
  }

  @Test
  void outdatedDataIsWithheldAtOnceAndDeletedOnlyWhenARecoveryBegins() {
    await(wantIn(ReplicaState.DEAD));
    for (int round = 1; round <= 2; round++) { // the replica is never in sync in between
      var write = new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 5, 1, 9), update(1));
      await(submit(write).here().applied().toCompletableFuture());

      incarnation = round;
      registry.requireIncarnations(Map.of(ID, incarnation));

      assertThat(handle().log().missing(VersionVector.NONE, 1000).toCompletableFuture())
          .isCompletedExceptionally();
      assertThat(registry.all()).isEmpty();
      wantIn(ReplicaState.DEAD);
      eventually(() -> handle().damage().orElseThrow().contains("set aside"));
      assertThat(removed).hasSize(round - 1);

      wantIn(ReplicaState.RECOVERY);
      eventually(() -> registry.find(ID).filter(ReplicaHandle::isOpen).isPresent());
      assertThat(removed).hasSize(round);
      assertThat(handle().log().versionVector()).isEqualTo(VersionVector.NONE);
    }
  }

  @Test
  void aReplicaThatIsOutdatedWhileItTakesFilesIsUnavailableAndNoInternalError() {
    await(wantIn(ReplicaState.DEAD));
    registry.requireIncarnations(Map.of(ID, 1L));

    assertThat(adopt())
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .havingRootCause()
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.rejection()).isInstanceOf(Rejection.ShardUnavailable.class))
        .withMessageContaining("predates a restore");
  }

  @Test
  void damagedFilesStayUntilTheSourceOfTheirRecoveryResponds() {
    var checks = new CopyOnWriteArrayList<CompletableFuture<Boolean>>();
    isReplaceable =
        () -> {
          checks.add(new CompletableFuture<>());
          return checks.getLast();
        };
    openFails = new StorageFailure.Lost(Path.of("rows"), "missing");
    await(wantIn(ReplicaState.RECOVERY));

    checks.getFirst().complete(false);
    eventually(() -> checks.size() > 1);
    assertThat(removed).isEmpty();

    eventually(() -> {
      checks.getLast().complete(true);
      return !removed.isEmpty();
    });
  }

  @Test
  void anOutdatedReplicaIsWithheldAndStartsEmptyInItsRecovery() {
    await(wantIn(ReplicaState.DEAD));

    registry.setOutdated(ID, true);
    assertThat(handle().damage()).isPresent();
    wantIn(ReplicaState.RECOVERY);

    eventually(() -> registry.find(ID).filter(ReplicaHandle::isOpen).isPresent());
    assertThat(removed).hasSize(1);
  }

  @Test
  void aReplicaThatAFullDiskKeepsFromReopeningServesReadsAndRejectsUpdates() {
    want(true);
    openFails = new StorageFailure.DiskFull(Path.of("rows"), 0);
    engines.getLast().broken = true;
    await(submit(upsert(1)).here().logged().toCompletableFuture());

    eventually(() -> {
      var update = submit(upsert(2)).here().logged().toCompletableFuture();
      return await(update.handle((_, failure) -> String.valueOf(failure)))
          .contains("no space left");
    });
    assertThat(handle().reads().view()).isPresent();
  }

  @Test
  void anOutdatedReplicaServesItsFilesAgainIfItsTransferEnds() {
    await(wantIn(ReplicaState.DEAD));
    isReplaceable = () -> CompletableFuture.completedFuture(false);
    registry.setOutdated(ID, true);
    wantIn(ReplicaState.RECOVERY);
    eventually(() -> engines.getLast().closed);

    registry.setOutdated(ID, false);
    wantIn(ReplicaState.DEAD);

    eventually(() -> registry.find(ID).filter(ReplicaHandle::isOpen).isPresent());
    assertThat(removed).isEmpty();
  }

  @Test
  void aFullDiskNeverCostsAReplicaItsFiles() {
    openFails = new StorageFailure.DiskFull(Path.of("rows"), 0);
    await(wantIn(ReplicaState.RECOVERY));
    assertThat(handle().damage().orElseThrow()).contains("no space left");
    assertThat(removed).isEmpty();
  }

  @Test
  void aReplicaWhoseWalCannotBeAppliedIsSetAsideAtTheStart() {
    want(true);
    engines.getLast().broken = true;
    replayFails = true;
    await(submit(upsert(1)).here().logged().toCompletableFuture());
    var stopped = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Stop(stopped));
    await(stopped);
    registry.remove(ID, new Rejection.ShardUnavailable("the process ends"));

    startHost();
    await(wantIn(ReplicaState.ACTIVE));
    assertThat(handle().damage().orElseThrow()).contains("segment");

    replayFails = false;
    eventually(() -> handle().reads().view().isPresent());
    assertThat(engines.getLast().numbers()).containsExactly(1L);
  }

  @Test
  void aReplicaThatIsWantedAgainWhileItIsRemovedIsMadeAnew() {
    want(true);
    await(submit(upsert(1)).here().applied().toCompletableFuture());
    unassign();
    wantIn(ReplicaState.PARTIAL);
    eventually(() -> removed.size() == 1 && registry.find(ID).isPresent() && handle().isOpen());
    await(submit(upsert(2)).here().applied().toCompletableFuture());
    assertThat(engines.getLast().numbers()).hasSize(1);
  }

  @Test
  void endsTheWaitForAReplicaThatIsRemovedWhileItOpens() {
    mayOpen = new CompletableFuture<>();
    var assigned = wantIn(ReplicaState.ACTIVE);
    await(opening);
    await(unassign());
    mayOpen.complete(null);

    assertThat(assigned).succeedsWithin(PATIENCE);
  }

  @Test
  void endsEachWaitForAReplicaThatIsReassignedWhileItOpens() {
    mayOpen = new CompletableFuture<>();
    var assigned = wantIn(ReplicaState.ACTIVE);
    await(opening);
    unassign();
    var reassigned = wantIn(ReplicaState.PARTIAL);
    await(assign(List.of(), List.of()));
    mayOpen.complete(null);

    assertThat(assigned).succeedsWithin(PATIENCE);
    assertThat(reassigned).succeedsWithin(PATIENCE);
  }

  @Test
  void servesNoReadWhileThePolicyForbidsIt() {
    readable = false;
    want(true);
    assertThat(handle().reads().view()).isEmpty();

    readable = true;
    assertThat(handle().reads().view()).isPresent();
  }

  @Test
  void tellsEachListenerOfALoggedWrite() {
    want(true);
    var first = new CompletableFuture<ReplicaId>();
    var second = new CompletableFuture<ReplicaId>();
    registry.onLogged(first::complete);
    registry.onLogged(second::complete);

    await(submit(upsert(1)).here().logged().toCompletableFuture());

    assertThat(first).isCompletedWithValue(ID);
    assertThat(second).isCompletedWithValue(ID);
  }

  private ReplicaHandle handle() {
    return registry.find(ID).orElseThrow();
  }

  private static UpdateOperation nothing() {
    return new UpdateOperation.DeletePoints(List.of());
  }

  private List<List<RemoteWriteCompletionFutures>> send(
      ReplicaId replica, List<OperationLogged> operations, boolean wait) {
    assertThat(replica).isEqualTo(ID);
    sent.addAll(operations);
    var done = CompletableFuture.completedFuture(1L);
    return operations.stream()
        .map(_ ->
            List.of(
                new RemoteWriteCompletionFutures(
                    new PeerId(2), new WriteCompletionFutures(done, done))))
        .toList();
  }

  private void want(boolean untilActive) {
    var outcome = wantIn(ReplicaState.ACTIVE);
    if (untilActive) {
      await(outcome);
    }
  }

  private CompletableFuture<Void> wantIn(ReplicaState state) {
    return wantIn(state, true);
  }

  private CompletableFuture<Void> wantIn(ReplicaState state, boolean alone) {
    var wish =
        new LocalReplicaAssignment(ID, Path.of("shard"), ReplicaFixture.config(), state, alone);
    return assign(List.of(wish), List.of());
  }

  private CompletableFuture<Void> unassign() {
    return assign(List.of(), List.of(ID));
  }

  private CompletableFuture<Void> assign(
      List<LocalReplicaAssignment> replicas, List<ReplicaId> unassigned) {
    var outcome = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.SetDesired(replicas, unassigned, outcome));
    return outcome;
  }

  private ReplicatedWriteFutures submit(ReplicaWriteRequest draft) {
    return registry.find(ID).orElseThrow().writes().submit(draft, true, WriteTerms.NONE);
  }

  private static ReplicaWriteRequest upsert(long id) {
    return new ReplicaWriteRequest.Resolved(update(id));
  }

  private static UpdateOperation update(long id) {
    return new UpdateOperation.Upsert(List.of(new Point(PointId.num(id), Map.of(), Payload.EMPTY)));
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  private void eventually(java.util.function.BooleanSupplier condition) {
    kit.createTestProbe()
        .awaitAssert(
            PATIENCE,
            Duration.ofMillis(10),
            () -> {
              assertThat(condition.getAsBoolean()).isTrue();
              return true;
            });
  }

  private static final class Unobserved implements JournalListener {
    @Override
    public void forced(long nanos) {}

    @Override
    public void committed(int writes, int events, long bytes) {}

    @Override
    public void historyRetained(long bytes) {}
  }
}
