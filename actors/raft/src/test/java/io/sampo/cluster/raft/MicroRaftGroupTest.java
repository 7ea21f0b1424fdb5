package io.sampo.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.storage.keyvalue.KeyValueStore;
import io.sampo.storage.keyvalue.LevelDbStore;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a Raft group on real threads. The simulation covers random faults and crashes. */
class MicroRaftGroupTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final RaftSettings SETTINGS = new RaftSettings(Duration.ofSeconds(1), 16);

  /**
   * Settings with an election timeout longer than the test's timeout, so a member must become
   * leader without waiting for it.
   */
  private static final RaftSettings NO_ELECTION = new RaftSettings(Duration.ofMinutes(1), 16);

  @TempDir Path temp;
  private RaftSettings settings = SETTINGS;
  private final Map<MemberId, MicroRaftGroup> groups = new ConcurrentHashMap<>();
  private final Map<MemberId, RecordingStateMachine> states = new ConcurrentHashMap<>();

  private final TestInstruments instruments = new TestInstruments();

  @AfterEach
  void stopAll() {
    groups.values().forEach(group -> get(group.stop()));
  }

  private static MemberId member(int number) {
    return MemberId.of(new PeerId(number), 0);
  }

  private MicroRaftGroup group(int number) {
    return Objects.requireNonNull(groups.get(member(number)));
  }

  private List<RecordingStateMachine.Entry> entries(MemberId of) {
    return Objects.requireNonNull(states.get(of)).entries();
  }

  private MicroRaftGroup start(RaftStartMode start) {
    var folder = temp.resolve(start.self().toString());
    return start(start, () -> LevelDbStore.open(folder));
  }

  private MicroRaftGroup start(RaftStartMode start, Supplier<KeyValueStore> disk) {
    var self = start.self();
    var group =
        MicroRaftGroup.start(
            start,
            settings,
            new RaftGroupDependencies(
                disk,
                store -> {
                  var register = new RecordingStateMachine(store);
                  states.put(self, register);
                  return register;
                },
                new RaftTransport() {
                  @Override
                  public void send(MemberId to, byte[] message) {
                    var receiver = groups.get(to);
                    if (receiver != null) {
                      receiver.receive(message);
                    }
                  }

                  @Override
                  public boolean isReachable(MemberId member) {
                    return groups.containsKey(member);
                  }
                },
                RaftThread.named("raft-" + self),
                new Random(self.value()),
                () -> 1,
                new RaftMetrics(instruments)));
    groups.put(self, group);
    return group;
  }

  private static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  private static RaftMemberStatus await(RaftGroup group, Predicate<RaftMemberStatus> condition) {
    var deadline = System.nanoTime() + LIMIT.toNanos();
    while (!condition.test(group.view())) {
      assertThat(System.nanoTime()).as("still %s", group.view()).isLessThan(deadline);
      LockSupport.parkNanos(1_000_000);
    }
    return group.view();
  }

  private static RaftGroup.Applied propose(RaftGroup group, String operation) {
    return get(group.propose(operation.getBytes(UTF_8)));
  }

  private static void assertKind(CompletionStage<?> stage, Kind kind) {
    assertThatThrownBy(() -> get(stage))
        .cause()
        .isInstanceOfSatisfying(
            ConsensusException.class, e -> assertThat(e.kind()).as("%s", e).isEqualTo(kind));
  }

  @Test
  void instrumentsShowDurableWritesElectionsAndLeaders() {
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(group, RaftMemberStatus::leads);
    for (var n = 0; n < 5; n++) {
      propose(group, "set " + n);
    }

    assertThat(instruments.times("sampo_raft_append_seconds")).isGreaterThanOrEqualTo(5);
    assertThat(instruments.counted("sampo_raft_elections_total")).isEqualTo(1);
    assertThat(instruments.counted("sampo_raft_leader_changes_total")).isEqualTo(1);
  }

  @Test
  void aSingleVoterLeadsAtOnceAndAnswersWhatTheStateAnswered() {
    settings = NO_ELECTION;
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(group, RaftMemberStatus::leads);

    var applied = propose(group, "a");
    assertThat(applied.answer()).isEqualTo("done a");
    assertThat(group.view().applied()).isGreaterThanOrEqualTo(applied.index());
    assertThat(get(group.confirmLeadership(LIMIT))).isGreaterThanOrEqualTo(applied.index());
    get(group.awaitApplied(applied.index(), LIMIT));
  }

  @Test
  void aSingleVoterLeadsAtOnceAfterARestartAndHasAllItHad() {
    var first = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(first, RaftMemberStatus::leads);
    for (var i = 0; i < 40; i++) {
      propose(first, "op" + i);
    }
    var term = first.view().term();
    get(first.stop());
    assertThat(first.view().condition()).isInstanceOf(RaftMemberStatus.Condition.Stopped.class);

    var again = start(new RaftStartMode.Restored(member(1), CLUSTER));
    await(again, RaftMemberStatus::leads);

    assertThat(again.view().term()).isGreaterThan(term);
    propose(again, "last");
    assertThat(entries(member(1))).hasSize(41);
  }

  @Test
  void aFormerPairLeadsAtOnceWhenOneIsLeft() {
    var group = pair();
    get(group.change(new MembershipChange.Remove(member(2))));
    get(group(2).stop());
    get(group.stop());
    settings = NO_ELECTION;

    var again = start(new RaftStartMode.Restored(member(1), CLUSTER));
    await(again, RaftMemberStatus::leads);

    assertThat(again.view().voters()).containsExactly(member(1));
  }

  /** Starts a group of two voters and returns the leader. */
  private MicroRaftGroup pair() {
    var leader = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(leader, RaftMemberStatus::leads);
    propose(leader, "before");
    var joiner = start(new RaftStartMode.Joiner(member(2), CLUSTER, member(1)));
    get(leader.change(new MembershipChange.AddLearner(member(2))));
    await(joiner, view -> view.role() == RaftMemberStatus.Role.LEARNER && view.commit() > 2);
    await(leader, view -> view.matched().getOrDefault(member(2), 0L) >= view.commit());
    get(leader.change(new MembershipChange.Promote(member(2))));
    await(joiner, RaftMemberStatus::votes);
    return leader;
  }

  @Test
  void aJoinerLearnsThenVotesAndTakesOver() {
    var leader = pair();
    var joiner = group(2);
    assertKind(joiner.propose(new byte[0]), Kind.NOT_LEADER);
    assertKind(joiner.confirmLeadership(LIMIT), Kind.NOT_LEADER);

    get(leader.transferLeadership(member(2)));
    await(joiner, RaftMemberStatus::leads);
    var applied = propose(joiner, "after");

    get(leader.awaitApplied(applied.index(), LIMIT));
    assertThat(entries(member(1))).isEqualTo(entries(member(2)));
    assertThat(entries(member(1)))
        .extracting(RecordingStateMachine.Entry::operation)
        .containsExactly("before", "after");
  }

  @Test
  void aLeaderThatIsToBeRemovedHandsOverFirst() {
    var leader = pair();
    assertKind(leader.change(new MembershipChange.Remove(member(1))), Kind.NOT_LEADER);

    var successor = group(2);
    await(successor, RaftMemberStatus::leads);
    propose(successor, "of my term");
    get(successor.change(new MembershipChange.Remove(member(1))));

    assertThat(successor.view().voters()).containsExactly(member(2));
    propose(successor, "alone");
  }

  @Test
  void rejectsInvalidRequests() {
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(group, RaftMemberStatus::leads);

    assertKind(group.propose(new byte[RaftGroup.MAX_OPERATION_BYTES + 1]), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.Promote(member(2))), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.AddLearner(member(1))), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.Remove(member(2))), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.Remove(member(1))), Kind.REFUSED);
    assertKind(group.transferLeadership(member(2)), Kind.REFUSED);
    assertKind(group.awaitApplied(1000, Duration.ofMillis(1)), Kind.UNKNOWN);
    for (var i = 2; i <= 4; i++) {
      get(group.change(new MembershipChange.AddLearner(member(i))));
    }
    assertKind(group.change(new MembershipChange.Demote(member(1))), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.Demote(member(2))), Kind.REFUSED);
    assertKind(group.change(new MembershipChange.Promote(member(2))), Kind.NOT_NOW);
  }

  @Test
  void dropsGarbageAndMessagesOfOthers() {
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(group, RaftMemberStatus::leads);
    var random = new Random(1);
    for (var i = 0; i < 1000; i++) {
      var garbage = new byte[random.nextInt(100)];
      random.nextBytes(garbage);
      group.receive(garbage);
    }
    var foreign = new RaftCodec(new UUID(3, 4), member(2));
    group.receive(foreign.encode(member(1), CodecTest.vote(member(2), 7), null));
    var misled = new RaftCodec(CLUSTER, member(2));
    group.receive(misled.encode(MemberId.of(new PeerId(1), 1), CodecTest.vote(member(2), 7), null));

    propose(group, "a");

    assertThat(group.view().term()).isLessThan(7);
    assertThat(group.invalidMessages()).isEqualTo(1002);
  }

  @Test
  void aFailureOfTheStoreEndsTheNodeAndItIsBuiltAnew() {
    var disk = new CrashingDisk();
    var broken = new AtomicBoolean();
    disk.fateOfWrites(() ->
        broken.get()
            ? CrashingDisk.InjectedWriteResult.FAILED
            : CrashingDisk.InjectedWriteResult.WRITTEN);
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER), disk::open);
    await(group, RaftMemberStatus::leads);
    propose(group, "a");
    var news = new AtomicReference<@Nullable RaftMemberStatus>();
    group.listen(view -> {
      if (view.condition() instanceof RaftMemberStatus.Condition.Failed) {
        news.compareAndSet(null, view);
        broken.set(false);
      }
    });
    broken.set(true);

    assertKind(group.propose("b".getBytes(UTF_8)), Kind.UNKNOWN);
    await(group, view -> news.get() != null);
    var failedView = Objects.requireNonNull(news.get());

    assertThat(failedView.leads()).isFalse();
    assertThat(failedView.condition())
        .isInstanceOfSatisfying(
            RaftMemberStatus.Condition.Failed.class,
            failed ->
                assertThat(failed.reason())
                    .endsWith("; restarting consensus thread (attempt 1, next attempt in 1 sec)"));
    await(group, RaftMemberStatus::leads);
    propose(group, "c");
    assertThat(entries(member(1)))
        .extracting(RecordingStateMachine.Entry::operation)
        .startsWith("a")
        .endsWith("c");
    assertThat(group.restarts()).isEqualTo(1);
  }

  @Test
  void aBugInTheStateIsAFailureToo() {
    var disk = new CrashingDisk();
    var bugs = new AtomicBoolean(true);
    var group =
        MicroRaftGroup.start(
            new RaftStartMode.Bootstrap(member(1), CLUSTER),
            SETTINGS,
            new RaftGroupDependencies(
                disk::open,
                store -> {
                  var register = new RecordingStateMachine(store);
                  return new RaftStateMachine() {
                    @Override
                    public Object apply(long index, byte[] operation) {
                      if (bugs.getAndSet(false)) {
                        throw new IllegalStateException("a bug");
                      }
                      return register.apply(index, operation);
                    }

                    @Override
                    public long applied() {
                      return register.applied();
                    }

                    @Override
                    public List<byte[]> snapshot() {
                      return register.snapshot();
                    }

                    @Override
                    public void install(long index, List<byte[]> chunks) {
                      register.install(index, chunks);
                    }
                  };
                },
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
    groups.put(member(1), group);
    await(group, RaftMemberStatus::leads);

    assertKind(group.propose("a".getBytes(UTF_8)), Kind.UNKNOWN);
    var applied = await(group, view -> view.leads() && view.term() > 1).applied();

    assertThat(propose(group, "b").index()).isGreaterThan(applied);
  }

  @Test
  void aStoreOfAnotherMemberIsNotTouched() {
    var disk = new CrashingDisk();
    RaftStoreInitializer.prepare(disk.open(), new RaftStartMode.Bootstrap(member(7), CLUSTER));
    disk.crash(new Random(1));

    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER), disk::open);
    await(group, view -> view.condition() instanceof RaftMemberStatus.Condition.Failed);

    assertThat(RaftStoreInitializer.storedMember(disk.open()))
        .contains(new RaftStartMode.Restored(member(7), CLUSTER));
  }

  @Test
  void anEmptyStoreIsNotARestoredMember() {
    var group = start(new RaftStartMode.Restored(member(1), CLUSTER), new CrashingDisk()::open);

    await(group, view -> view.condition() instanceof RaftMemberStatus.Condition.Failed);
  }

  @Test
  void aMemberThatLostItsQuorumReinitializesFromItsState() {
    var leader = pair();
    for (var i = 0; i < 20; i++) {
      propose(leader, "op" + i);
    }
    get(leader.stop());
    var survivor = group(2);
    var term = survivor.view().term();
    get(survivor.stop());
    var known = entries(member(2)).size();
    var folder = temp.resolve(member(2).toString());
    var reborn = MemberId.of(new PeerId(2), 1);
    var cluster = new UUID(5, 6);
    try (var store = LevelDbStore.open(folder)) {
      RaftStoreInitializer.reinit(store, reborn, cluster, new RecordingStateMachine(store));
      assertThat(RaftStoreInitializer.storedMember(store))
          .contains(new RaftStartMode.Restored(reborn, cluster));
    }

    var group = start(new RaftStartMode.Restored(reborn, cluster), () -> LevelDbStore.open(folder));
    await(group, RaftMemberStatus::leads);

    assertThat(group.view().voters()).containsExactly(reborn);
    assertThat(group.view().term()).isGreaterThan(term);
    propose(group, "new");
    assertThat(entries(reborn)).hasSize(known + 1);
    // A member that joins later receives the whole state in a snapshot.
    var joiner = start(new RaftStartMode.Joiner(member(3), cluster, reborn));
    get(group.change(new MembershipChange.AddLearner(member(3))));
    await(joiner, view -> view.applied() >= group.view().commit() && view.applied() > 0);
    assertThat(entries(member(3))).isEqualTo(entries(reborn));
  }

  @Test
  void aResetReplacesTheMemberAndKeepsTheState() {
    var disk = new CrashingDisk();
    var store = disk.open();
    RaftStoreInitializer.prepare(store, new RaftStartMode.Bootstrap(member(1), CLUSTER));
    new RecordingStateMachine(store).apply(1, "kept".getBytes(UTF_8));

    RaftStoreInitializer.reset(store, new RaftStartMode.Joiner(member(2), CLUSTER, member(3)));

    assertThat(RaftStoreInitializer.storedMember(store))
        .contains(new RaftStartMode.Restored(member(2), CLUSTER));
    assertThat(new RecordingStateMachine(store).entries()).hasSize(1);
  }

  @Test
  void aSnapshotOnDemandShortensTheLog() {
    var group = start(new RaftStartMode.Bootstrap(member(1), CLUSTER));
    await(group, RaftMemberStatus::leads);
    propose(group, "a");

    get(group.snapshot());
    get(group.snapshot());

    get(group.stop());
    var again = start(new RaftStartMode.Restored(member(1), CLUSTER));
    await(again, RaftMemberStatus::leads);
    assertThat(entries(member(1))).hasSize(1);
  }
}
