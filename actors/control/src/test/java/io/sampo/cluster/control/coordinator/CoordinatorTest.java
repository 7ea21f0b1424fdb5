package io.sampo.cluster.control.coordinator;

import static io.sampo.cluster.raft.FakeGroup.failure;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.ChangeAliases;
import io.sampo.cluster.control.catalog.CatalogCommand.DeleteCollection;
import io.sampo.cluster.control.catalog.CatalogCommand.SetKey;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.coordinator.Coordinator.Command;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.control.journal.RaftJournalExtension;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MicroRaftGroup;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftGroup.Applied;
import io.sampo.cluster.raft.RaftGroupDependencies;
import io.sampo.cluster.raft.RaftSettings;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftThread;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the coordinator and its journal on a single-member Raft log. */
class CoordinatorTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final PeerId PEER = new PeerId(1);
  private static final Instant IN_TIME = Instant.ofEpochSecond(2_000);
  private static final Instant NOW = Instant.ofEpochSecond(1_000);

  /** A Raft log operation and its result. */
  private record AppliedOperation(RaftLogOperation operation, RaftApplyResult response) {}

  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final BlockingQueue<AppliedOperation> log = new LinkedBlockingQueue<>();
  private final RaftGroup raft = log(metadata);
  private final FakeGroup group =
      new FakeGroup(raft.view())
          .see(raft::view)
          .onPropose(this::propose)
          .onAwait(raft::awaitApplied);
  private final ActorTestKit first = ActorTestKit.create("first", ConfigFactory.load());
  private final ActorTestKit second = ActorTestKit.create("second", ConfigFactory.load());
  private final TestProbe<Response> probe = first.createTestProbe();

  private static RaftGroup log(ClusterStateHolder metadata) {
    var store = new MemoryStore();
    return MicroRaftGroup.start(
        new RaftStartMode.Bootstrap(member(1), new UUID(3, 4)),
        new RaftSettings(Duration.ofSeconds(2), 128),
        new RaftGroupDependencies(
            () -> store,
            opened -> new MetadataStateMachine(opened, metadata),
            new RaftTransport() {
              @Override
              public void send(MemberId to, byte[] message) {}

              @Override
              public boolean isReachable(MemberId member) {
                return false;
              }
            },
            RaftThread.named("raft"),
            new Random(1),
            () -> 1,
            TestInstruments.UNREAD));
  }

  @AfterEach
  void stop() throws Exception {
    first.shutdownTestKit();
    second.shutdownTestKit();
    raft.stop().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private CompletionStage<Applied> propose(byte[] operation) {
    return raft.propose(operation)
        .thenApply(applied -> {
          log.add(
              new AppliedOperation(
                  RaftLogEntryCodec.readOperation(operation), (RaftApplyResult) applied.answer()));
          return applied;
        });
  }

  private void awaitLog(Predicate<AppliedOperation> expected) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      var seen = log.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertThat(seen).as("what is waited for did not come").isNotNull();
      if (expected.test(Objects.requireNonNull(seen))) {
        return;
      }
    }
  }

  private static boolean isFencedAppend(AppliedOperation seen) {
    return seen.operation() instanceof RaftLogOperation.Append
        && seen.response() instanceof RaftApplyResult.Fenced;
  }

  private static boolean isFencedAcquire(AppliedOperation seen) {
    return seen.operation() instanceof RaftLogOperation.Acquire
        && seen.response() instanceof RaftApplyResult.Fenced;
  }

  private ActorRef<Command> coordinator(ActorTestKit kit) {
    RaftJournalExtension.of(kit.system())
        .connect(
            new RaftProposalClient(
                group,
                (_, _, _) -> failure(Kind.UNKNOWN),
                SystemScheduler.INSTANCE,
                TestInstruments.UNREAD),
            metadata,
            new UUID(5, kit == first ? 1 : 2));
    return kit.spawn(
        Coordinator.create((moment, _) -> NOW.isAfter(moment), Optional.empty(), Long.MAX_VALUE));
  }

  private static Command.Execute command(
      long id, CatalogCommand command, TestProbe<Response> replyTo) {
    return new Command.Execute(
        new CoordinatorRequest(new UUID(9, id), command, PEER, IN_TIME, null), replyTo.getRef());
  }

  private Response ask(ActorRef<Command> coordinator, long id, CatalogCommand command) {
    coordinator.tell(command(id, command, probe));
    return probe.receiveMessage(PATIENCE);
  }

  @Test
  void aRepeatedCommandIsAppliedOnce() {
    var coordinator = coordinator(first);
    var create = MetadataFixtures.collection("c", null);

    var response = ask(coordinator, 1, create);
    var again = ask(coordinator, 1, create);

    assertThat(response.outcome().result()).isTrue();
    assertThat(again).isEqualTo(response);
    assertThat(metadata.state().journal().sequence()).isEqualTo(1);
    assertThat(metadata.catalog().state().index()).isEqualTo(1);
    assertThat(ask(coordinator, 2, create).outcome().refusal())
        .isInstanceOf(Rejection.AlreadyExists.class);
  }

  private Response retry(
      ActorRef<Command> coordinator, long id, CatalogCommand command, long firstSentAt) {
    var request = new CoordinatorRequest(new UUID(9, id), command, PEER, IN_TIME, firstSentAt);
    coordinator.tell(new Command.Execute(request, probe.getRef()));
    return probe.receiveMessage(PATIENCE);
  }

  /** Sets the key {@code k} to 1, 2 and so on, each in the command with that id. */
  private void count(ActorRef<Command> coordinator, int last) {
    for (int id = 1; id <= last; id++) {
      ask(coordinator, id, new SetKey("k", Integer.toString(id)));
    }
  }

  @Test
  void runsARetryOnceAfterManyOtherCommands() {
    var coordinator = coordinator(first);
    count(coordinator, 200);

    assertThat(retry(coordinator, 1, new SetKey("k", "1"), 0).outcome().result()).isTrue();
    assertThat(metadata.catalog().state().keys()).containsEntry("k", "200");
  }

  @Test
  void aSuccessorRunsOnlyRetriesThatCannotHaveRun() {
    count(coordinator(first), 200);
    var successor = coordinator(second);

    assertThat(retry(successor, 1, new SetKey("k", "1"), 0).outcome().refusal())
        .isInstanceOf(Rejection.Unavailable.class);
    assertThat(metadata.catalog().state().keys()).containsEntry("k", "200");

    assertThat(retry(successor, 201, new SetKey("k", "201"), 190).outcome().result()).isTrue();
    assertThat(metadata.catalog().state().keys()).containsEntry("k", "201");
  }

  @Test
  void aRejectionIsRememberedToo() {
    var coordinator = coordinator(first);
    var create = MetadataFixtures.collection("c", null);
    ask(coordinator, 1, create);
    var rejected = ask(coordinator, 2, create);
    ask(coordinator, 3, new DeleteCollection("c"));

    assertThat(ask(coordinator, 2, create).outcome()).isEqualTo(rejected.outcome());
    assertThat(metadata.catalog().state().collections()).isEmpty();
  }

  @Test
  void whatComesAfterItsDeadlineIsDropped() {
    var coordinator = coordinator(first);
    coordinator.tell(
        new Command.Execute(
            new CoordinatorRequest(
                new UUID(9, 1), new SetKey("late", "1"), PEER, NOW.minusSeconds(1), null),
            probe.getRef()));

    // The next command gets a response, so the previous one has been processed.
    assertThat(ask(coordinator, 2, new SetKey("k", "1")).index()).isEqualTo(1);

    assertThat(metadata.catalog().state().keys()).containsOnlyKeys("k");
    probe.expectNoMessage(Duration.ofMillis(1));
  }

  @Test
  void whatIsDoneIsAnsweredAlsoAfterItsDeadline() {
    var coordinator = coordinator(first);
    var response = ask(coordinator, 1, new SetKey("k", "1"));

    coordinator.tell(
        new Command.Execute(
            new CoordinatorRequest(
                new UUID(9, 1), new SetKey("k", "1"), PEER, NOW.minusSeconds(1), null),
            probe.getRef()));

    assertThat(probe.receiveMessage(PATIENCE)).isEqualTo(response);
  }

  @Test
  void aSecondCoordinatorFencesTheFirst() throws Exception {
    var fenced = coordinator(first);
    ask(fenced, 1, new SetKey("a", "1"));
    var latest = coordinator(second);
    assertThat(ask(latest, 2, new SetKey("b", "1")).index()).isEqualTo(2);
    TestProbe<Response> pending = first.createTestProbe();

    fenced.tell(command(3, new SetKey("c", "fenced"), pending));
    awaitLog(CoordinatorTest::isFencedAppend);
    // the fenced coordinator cannot write after a restart either
    awaitLog(CoordinatorTest::isFencedAcquire);

    assertThat(metadata.catalog().state().keys()).containsOnlyKeys("a", "b");
    assertThat(ask(latest, 3, new SetKey("c", "2")).index()).isEqualTo(3);
    assertThat(metadata.catalog().state().keys()).containsEntry("c", "2");
    pending.expectNoMessage(Duration.ofMillis(1));
  }

  @Test
  void aSuccessorKnowsWhatItsPredecessorDid() {
    var response = ask(coordinator(first), 1, MetadataFixtures.collection("c", null));
    var successor = coordinator(second);

    assertThat(ask(successor, 1, MetadataFixtures.collection("c", null))).isEqualTo(response);
    assertThat(ask(successor, 2, new DeleteCollection("c")).outcome().result()).isTrue();
  }

  @Test
  void aWriteThatFailsIsNotAnsweredAndItsRepetitionIs() {
    var coordinator = coordinator(first);
    ask(coordinator, 1, new SetKey("a", "1"));
    var failing = new AtomicBoolean(true);
    var losing = new AtomicBoolean(true);
    group.onPropose(operation -> {
      if (failing.getAndSet(false)) {
        return failure(Kind.REFUSED);
      }
      var applied = propose(operation);
      return RaftLogEntryCodec.readOperation(operation) instanceof RaftLogOperation.Acquire
              && losing.getAndSet(false)
          ? applied.thenCompose(_ -> failure(Kind.UNKNOWN)) // applied, but the response is lost
          : applied;
    });
    TestProbe<Response> pending = first.createTestProbe();
    coordinator.tell(command(2, new SetKey("b", "1"), pending));

    assertThat(ask(coordinator, 3, new SetKey("c", "1")).index()).isEqualTo(2);
    assertThat(ask(coordinator, 2, new SetKey("b", "1")).index()).isEqualTo(3);

    pending.expectNoMessage(Duration.ofMillis(1));
    assertThat(losing).isFalse();
  }

  @Test
  void logsOnlyWarningsWhenAWriteLosesItsLeader() {
    var coordinator = coordinator(first);
    ask(coordinator, 1, new SetKey("a", "1"));
    var failing = new AtomicBoolean(true);
    group.onPropose(
        operation -> failing.getAndSet(false) ? failure(Kind.REFUSED) : propose(operation));
    var logger = (Logger) LoggerFactory.getLogger(Coordinator.class);
    var logged = new ListAppender<ILoggingEvent>();
    logged.start();
    logger.addAppender(logged);
    try {
      coordinator.tell(command(2, new SetKey("b", "1"), probe));
      ask(coordinator, 3, new SetKey("c", "1"));
    } finally {
      logger.detachAppender(logged);
    }

    assertThat(logged.list).extracting(ILoggingEvent::getLevel).containsOnly(Level.WARN);
  }

  @Test
  void aChangeThatDoesNotFitTheLogIsRejected() {
    var coordinator = coordinator(first);
    var large = new HashMap<String, @Nullable Object>();
    large.put("k", noise(2 * RaftGroup.MAX_OPERATION_BYTES));

    var response = ask(coordinator, 1, MetadataFixtures.collection("c", large));

    assertThat(response.outcome().refusal())
        .isInstanceOfSatisfying(
            Rejection.BadRequest.class,
            rejection -> assertThat(rejection.text()).contains("collection `c`", "too large"));
    assertThat(metadata.catalog().state().collections()).isEmpty();
    assertThat(ask(coordinator, 2, MetadataFixtures.collection("c", null)).outcome().result())
        .isTrue();
  }

  @Test
  void theLargestChangeFitsTheLog() {
    var coordinator = coordinator(first);
    int least = 0;
    int most = 2 * RaftGroup.MAX_OPERATION_BYTES;
    for (long id = 1; least < most - 1; id++) {
      int size = (least + most) / 2;
      var response = ask(coordinator, id, new SetKey("k", "\"" + noise(size) + "\""));
      if (response.outcome().refusal() == null) {
        least = size;
      } else {
        most = size;
      }
    }
    assertThat(least).isGreaterThan(126_000);
  }

  /** Returns random text that compresses by at most a quarter. */
  private static String noise(int length) {
    var bytes = new byte[length * 3 / 4];
    new Random(7).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void largeRealisticDefinitionsFitTheLog() {
    var coordinator = coordinator(first);
    var metadata = new HashMap<String, @Nullable Object>();
    for (int i = 0; i < 5000; i++) {
      metadata.put("description " + i, "What the field means that has the number " + i);
    }
    assertThat(ask(coordinator, 1, MetadataFixtures.collection("c", metadata)).outcome().result())
        .isTrue();
    var aliases = new ArrayList<AliasAction>();
    for (int i = 0; i < 5000; i++) {
      aliases.add(new AliasAction.Create("c", "the other name of the collection " + i));
    }
    assertThat(ask(coordinator, 2, new ChangeAliases(aliases)).outcome())
        .isEqualTo(new CommandOutcome(true, null));
    assertThat(this.metadata.catalog().state().aliases()).hasSize(5000);
  }
}
