package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.CrashingDisk.InjectedWriteResult;
import io.sampo.runtime.ByteWriter;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows that each MicroRaft workaround is needed: a member behaves correctly with all of them, and
 * incorrectly without the one under test. Cases without a flag cover bugs that MicroRaft has fixed
 * itself. One member is real; the test scripts the others.
 */
class MicroRaftWorkaroundFlagTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final long MILLI = 1_000_000;
  private static final int ENOUGH_SEEDS = 300;

  private final EventScheduler scheduler = new EventScheduler();
  private final CrashingDisk disk = new CrashingDisk();
  private final List<RaftMessage> sent = new ArrayList<>();
  private @Nullable MicroRaftGroup group;
  private @Nullable RecordingStateMachine register;

  private static RaftEndpoint endpoint(int member) {
    return new MicroRaftMemberId(MemberId.of(new PeerId(member), 0));
  }

  private static List<RaftEndpoint> endpoints(int... members) {
    var endpoints = new ArrayList<RaftEndpoint>();
    for (var member : members) {
      endpoints.add(endpoint(member));
    }
    return endpoints;
  }

  private static Set<MicroRaftWorkaroundFlag> without(@Nullable MicroRaftWorkaroundFlag guard) {
    return guard == null
        ? MicroRaftWorkaroundFlag.ALL
        : RaftSimulation.InjectedBug.without(guard).guards();
  }

  /**
   * Initializes the store of member 1, which has voted in term 1 if it is one of {@code voters}.
   */
  private void store(List<RaftEndpoint> voters, SnapshotChunk... snapshot) {
    var changes =
        new KeyValueBatch()
            .put(
                RaftStoreKeys.IDENTITY,
                RaftStoreCodec.identity(MicroRaftMemberId.member(endpoint(1)), CLUSTER))
            .put(RaftStoreKeys.VOTING, RaftStoreCodec.voting(voters.contains(endpoint(1))))
            .put(
                RaftStoreKeys.FIRST_MEMBERS,
                RaftStoreCodec.view(RaftStoreCodec.view(voters, voters)))
            .put(RaftStoreKeys.TERM, RaftStoreCodec.term(1, null));
    for (var chunk : snapshot) {
      changes.put(
          RaftStoreKeys.chunk(chunk.getIndex(), chunk.getSnapshotChunkIndex()),
          RaftStoreCodec.chunk(chunk));
    }
    try (var store = disk.open()) {
      store.write(changes, true);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private MicroRaftGroup start(@Nullable MicroRaftWorkaroundFlag off) {
    var thread = new SimThread(scheduler);
    var started =
        MicroRaftGroup.start(
            new RaftStartMode.Restored(MicroRaftMemberId.member(endpoint(1)), CLUSTER),
            new RaftSettings(Duration.ofSeconds(1), 100),
            new RaftGroupDependencies(
                disk::open,
                store -> {
                  var opened = new RecordingStateMachine(store);
                  register = opened;
                  return opened;
                },
                new RaftTransport() {
                  @Override
                  public void send(MemberId to, byte[] message) {
                    if (new RaftCodec(CLUSTER, to).decode(message)
                        instanceof RaftCodec.Incoming.Message(var decoded, _)) {
                      sent.add(decoded);
                    }
                  }

                  @Override
                  public boolean isReachable(MemberId member) {
                    return true;
                  }
                },
                thread,
                new Random(1),
                () -> 1,
                TestInstruments.UNREAD),
            without(off));
    group = started;
    pass(1);
    return started;
  }

  private MicroRaftGroup group() {
    return Objects.requireNonNull(group);
  }

  private void pass(long millis) {
    scheduler.run(millis * MILLI, () -> false);
  }

  private void receive(RaftMessage message) {
    receive(message, null);
  }

  private void receive(RaftMessage message, @Nullable LogHistory history) {
    var sender = MicroRaftMemberId.member(message.getSender());
    group()
        .receive(
            new RaftCodec(CLUSTER, sender)
                .encode(MicroRaftMemberId.member(endpoint(1)), message, history));
    pass(1);
  }

  /** Returns the last message of the given type that the member sent. */
  private <T extends RaftMessage> T last(Class<T> kind) {
    return kind.cast(all(kind).toList().getLast());
  }

  private <T extends RaftMessage> Stream<T> all(Class<T> kind) {
    return sent.stream().filter(kind::isInstance).map(kind::cast);
  }

  /** Elects the member as leader of a group of three, and returns its term. */
  private int elect() {
    respondVotes(2);
    return group().view().term();
  }

  private void grantPreVotes(int... voters) {
    var term = last(PreVoteRequest.class).getTerm();
    for (var voter : voters) {
      receive(
          MODELS
              .createPreVoteResponseBuilder()
              .setGroupId(RaftCodec.GROUP)
              .setSender(endpoint(voter))
              .setTerm(term)
              .setGranted(true)
              .build());
    }
  }

  private void respondVotes(int... voters) {
    grantPreVotes(voters);
    for (var voter : voters) {
      receive(
          MODELS
              .createVoteResponseBuilder()
              .setGroupId(RaftCodec.GROUP)
              .setSender(endpoint(voter))
              .setTerm(last(VoteRequest.class).getTerm())
              .setGranted(true)
              .build());
    }
    assertThat(group().view().leads()).isTrue();
  }

  private static RaftMessage appended(int by, int term, long last, AppendEntriesRequest to) {
    return MODELS
        .createAppendEntriesSuccessResponseBuilder()
        .setGroupId(RaftCodec.GROUP)
        .setSender(endpoint(by))
        .setTerm(term)
        .setLastLogIndex(last)
        .setQuerySequenceNumber(to.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(to.getFlowControlSequenceNumber())
        .build();
  }

  private static RaftMessage rejection(int by, int term, AppendEntriesRequest of) {
    return MODELS
        .createAppendEntriesFailureResponseBuilder()
        .setGroupId(RaftCodec.GROUP)
        .setSender(endpoint(by))
        .setTerm(term)
        .setExpectedNextIndex(of.getPreviousLogIndex() + 1)
        .setQuerySequenceNumber(of.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(of.getFlowControlSequenceNumber())
        .build();
  }

  private static AppendEntriesRequest append(
      int term, long previous, int previousTerm, long commit, LogEntry... entries) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(RaftCodec.GROUP)
        .setSender(endpoint(2))
        .setTerm(term)
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(previousTerm)
        .setCommitIndex(commit)
        .setLogEntries(List.of(entries))
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(1)
        .build();
  }

  private static LogEntry entry(long index, int term) {
    return entry(index, term, ("op" + index + "in" + term).getBytes(UTF_8));
  }

  private static LogEntry entry(long index, int term, Object operation) {
    return MODELS
        .createLogEntryBuilder()
        .setIndex(index)
        .setTerm(term)
        .setOperation(operation)
        .build();
  }

  private static LogEntry change(
      long index, int term, MembershipChangeMode mode, List<RaftEndpoint> all, int... voters) {
    return entry(
        index,
        term,
        MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(all)
            .setVotingMembers(endpoints(voters))
            .setEndpoint(endpoint(4))
            .setMode(mode)
            .build());
  }

  /** Builds one of the two chunks of a snapshot for members 1 to 3. */
  private static SnapshotChunk part(long index, int term, int number, List<RaftEndpoint> voters) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(index)
        .setTerm(term)
        .setSnapshotChunkIndex(number)
        .setSnapshotChunkCount(2)
        .setGroupMembersView(
            MODELS
                .createRaftGroupMembersViewBuilder()
                .setLogIndex(5)
                .setMembers(voters)
                .setVotingMembers(voters)
                .build())
        .setOperation(
            number == 0
                ? ByteBuffer.allocate(Long.BYTES).putLong(index).array()
                : new ByteWriter()
                    .block(new RecordingStateMachine.Entry(index, "snapshot in " + term).bytes())
                    .toBytes())
        .build();
  }

  private static RaftMessage snapshot(
      int leader, int term, long index, int snapshotTerm, @Nullable SnapshotChunk chunk) {
    return snapshot(leader, true, term, index, snapshotTerm, chunk);
  }

  private static RaftMessage snapshot(
      int sender,
      boolean leads,
      int term,
      long index,
      int snapshotTerm,
      @Nullable SnapshotChunk chunk) {
    return MODELS
        .createInstallSnapshotRequestBuilder()
        .setGroupId(RaftCodec.GROUP)
        .setSender(endpoint(sender))
        .setTerm(term)
        .setSenderLeader(leads)
        .setSnapshotTerm(snapshotTerm)
        .setSnapshotIndex(index)
        .setTotalSnapshotChunkCount(2)
        .setSnapshotChunk(chunk)
        .setSnapshottedMembers(endpoints(sender))
        .setGroupMembersView(RaftStoreCodec.view(endpoints(1, 2, 3), endpoints(1, 2, 3)))
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(1)
        .build();
  }

  private static boolean isDone(CompletionStage<?> stage) {
    return stage.toCompletableFuture().isDone();
  }

  private static <T> CompletableFuture<T> future(CompletionStage<T> stage) {
    return stage.toCompletableFuture();
  }

  @Test
  void aResponseOfAnOlderTermCommitsNothing() {
    store(endpoints(1, 2, 3));
    start(null);
    var term = elect();
    pass(10);

    receive(appended(2, term - 1, 7, last(AppendEntriesRequest.class)));

    assertThat(group().view().commit()).isZero();
  }

  @Test
  void aResponseToAnEarlierRequestIsNoneToALaterOne() {
    store(endpoints(1, 2, 3));
    start(null);
    var term = elect();
    receive(appended(2, term, 1, last(AppendEntriesRequest.class)));
    var first = group().confirmLeadership(LIMIT);
    pass(1);
    var request = last(AppendEntriesRequest.class);
    var second = group().confirmLeadership(LIMIT);
    pass(1);

    receive(appended(2, term, 1, request));

    assertThat(isDone(first)).isTrue();
    assertThat(isDone(second)).isFalse();
    receive(appended(2, term, 1, last(AppendEntriesRequest.class)));
    assertThat(isDone(second)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({",0", "MAJORITY,1"})
  void halfOfTheVotersCommitsNothing(@Nullable MicroRaftWorkaroundFlag off, long commit) {
    store(endpoints(1, 2, 3, 4));
    start(off);
    respondVotes(2, 3);
    var term = group().view().term();
    var request = last(AppendEntriesRequest.class);
    receive(appended(2, term, 1, request));
    assertThat(group().view().commit()).isEqualTo(commit);

    receive(appended(3, term, 1, request));
    assertThat(group().view().commit()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({",false", "MAJORITY,true"})
  void halfOfTheVotersConfirmsNothing(@Nullable MicroRaftWorkaroundFlag off, boolean wrong) {
    store(endpoints(1, 2, 3, 4, 5, 6));
    start(off);
    respondVotes(2, 3, 4);
    var term = group().view().term();
    for (var voter = 2; voter <= 4; voter++) {
      receive(appended(voter, term, 1, last(AppendEntriesRequest.class)));
    }
    assertThat(group().view().commit()).isEqualTo(1);
    var confirmed = group().confirmLeadership(LIMIT);
    pass(1);
    var request = last(AppendEntriesRequest.class);
    assertThat(request.getQuerySequenceNumber()).isPositive();

    receive(appended(2, term, 1, request));
    receive(appended(3, term, 1, request));
    assertThat(isDone(confirmed)).isEqualTo(wrong);
    receive(appended(4, term, 1, request));

    assertThat(isDone(confirmed)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({",0", "LEAVING_LEADER,1"})
  void theLeaderOfTwoVotersBeginsToLeaveWithoutAFailure(
      @Nullable MicroRaftWorkaroundFlag off, long restarts) {
    store(endpoints(1, 2));
    start(off);
    var term = elect();
    receive(appended(2, term, 1, last(AppendEntriesRequest.class)));

    group().change(new MembershipChange.Remove(MicroRaftMemberId.member(endpoint(1))));
    pass(1);
    receive(appended(2, term, group().view().last(), last(AppendEntriesRequest.class)));

    assertThat(group().restarts()).isEqualTo(restarts);
    assertThat(all(TriggerLeaderElectionRequest.class).findAny().isPresent())
        .isEqualTo(restarts == 0);
  }

  @Test
  void aLeavingLeaderDoesNotHandOverToASilentVoter() {
    store(endpoints(1, 2, 3));
    start(null);
    var term = elect();
    for (var voter : List.of(2, 3)) {
      receive(appended(voter, term, group().view().last(), last(AppendEntriesRequest.class)));
    }
    for (int beat = 0; beat < 8; beat++) {
      pass(200);
      receive(appended(3, term, group().view().last(), last(AppendEntriesRequest.class)));
    }

    group().change(new MembershipChange.Remove(MicroRaftMemberId.member(endpoint(1))));
    pass(1);
    var removal =
        future(group().change(new MembershipChange.Remove(MicroRaftMemberId.member(endpoint(3)))));
    pass(1);

    assertThat(removal)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("3 is about to lead");
  }

  @ParameterizedTest
  @CsvSource({",0", "REMOVED_SUCCESSOR,1"})
  void theTargetOfALeadershipTransferIsRemovedWithoutAFailure(
      @Nullable MicroRaftWorkaroundFlag off, long restarts) {
    var successor = MicroRaftMemberId.member(endpoint(2));
    store(endpoints(1, 2));
    start(off);
    var term = elect();
    receive(appended(2, term, group().view().last(), last(AppendEntriesRequest.class)));

    group().transferLeadership(successor);
    group().change(new MembershipChange.Remove(successor));
    pass(500);

    assertThat(group().restarts()).isEqualTo(restarts);
  }

  @ParameterizedTest
  @CsvSource({",true", "CAUGHT_UP_VOTER,false"})
  void aLearnerThatLagsBehindDoesNotVote(@Nullable MicroRaftWorkaroundFlag off, boolean rejected) {
    store(endpoints(1));
    start(off);
    pass(10);
    var added =
        future(
            group().change(new MembershipChange.AddLearner(MicroRaftMemberId.member(endpoint(2)))));
    pass(10);
    assertThat(added).isCompleted();

    var promoted =
        future(group().change(new MembershipChange.Promote(MicroRaftMemberId.member(endpoint(2)))));
    pass(10);

    assertThat(promoted.isCompletedExceptionally()).isEqualTo(rejected);
    assertThat(group().view().voters()).hasSize(rejected ? 1 : 2);
    if (rejected) {
      assertThat(promoted.exceptionNow())
          .isInstanceOfSatisfying(
              ConsensusException.class, e -> assertThat(e.kind()).isEqualTo(Kind.NOT_NOW));
      receive(appended(2, 2, group().view().last(), last(AppendEntriesRequest.class)));
      group().change(new MembershipChange.Promote(MicroRaftMemberId.member(endpoint(2))));
      pass(10);
      assertThat(group().view().voters()).hasSize(2);
    }
  }

  @ParameterizedTest
  @CsvSource({",false", "LEFT_BY_VOTERS,true"})
  void aLeaderThatOnlyALearnerAnswersStepsDown(
      @Nullable MicroRaftWorkaroundFlag off, boolean leads) {
    store(endpoints(1, 2, 3));
    start(off);
    var term = elect();
    receive(appended(2, term, 1, last(AppendEntriesRequest.class)));
    group().change(new MembershipChange.AddLearner(MicroRaftMemberId.member(endpoint(4))));
    group().change(new MembershipChange.AddLearner(MicroRaftMemberId.member(endpoint(5))));
    pass(5);
    receive(appended(2, term, 2, last(AppendEntriesRequest.class)));
    var proposal = future(group().propose("a".getBytes(UTF_8)));
    for (var i = 0; i < 20; i++) {
      pass(100);
      receive(appended(4, term, 0, last(AppendEntriesRequest.class)));
    }

    assertThat(group().view().leads()).isEqualTo(leads);
    assertThat(proposal.isDone()).isNotEqualTo(leads);
  }

  @ParameterizedTest
  @CsvSource({",4", "LATEST_MEMBERS,3"})
  void ofTwoChangesOfMembersTheLaterCounts(@Nullable MicroRaftWorkaroundFlag off, int voters) {
    store(endpoints(1, 2, 3));
    start(off);
    var all = endpoints(1, 2, 3, 4);

    receive(
        append(
            2,
            0,
            0,
            0,
            change(1, 2, MembershipChangeMode.ADD_LEARNER, all, 1, 2, 3),
            entry(2, 2),
            change(3, 2, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER, all, 1, 2, 3, 4)));

    assertThat(group().view().last()).isEqualTo(3);
    assertThat(group().view().voters()).hasSize(voters);
  }

  @ParameterizedTest
  @CsvSource({",true", "VOTER_BY_SNAPSHOT,false"})
  void aSnapshotMakesAVoterThoughItsNoteWasLost(
      @Nullable MicroRaftWorkaroundFlag off, boolean works) {
    var voters = endpoints(1, 2);
    store(endpoints(2), part(20, 1, 0, voters), part(20, 1, 1, voters));

    start(off);

    assertThat(group().view().condition() instanceof RaftMemberStatus.Condition.Working)
        .isEqualTo(works);
    assertThat(group().view().votes()).isEqualTo(works);
  }

  @Test
  void anAppendBeneathTheSnapshotLeadsTheLeaderToItsEnd() {
    var voters = endpoints(1, 2, 3);
    store(voters, part(20, 1, 0, voters), part(20, 1, 1, voters));
    start(null);
    // Append a log suffix that the next leader does not have.
    receive(append(2, 20, 1, 20, entry(21, 2), entry(22, 2)));
    assertThat(group().view().last()).isEqualTo(22);

    receive(append(3, 20, 1, 20));
    assertThat(all(AppendEntriesFailureResponse.class)).isEmpty();
    receive(append(3, 18, 1, 21, entry(19, 1), entry(20, 1), entry(21, 3)));
    assertThat(last(AppendEntriesSuccessResponse.class).getLastLogIndex()).isEqualTo(20);
    receive(append(3, 20, 1, 21, entry(21, 3)));

    assertThat(group().view().last()).isEqualTo(21);
    assertThat(group().view().commit()).isEqualTo(21);
    assertThat(entries()).containsExactly("snapshot in 1", "op21in3");
    // A shorter duplicate append from before the start of the log changes nothing.
    receive(append(3, 0, 0, 21, entry(1, 1)));
    assertThat(last(AppendEntriesSuccessResponse.class).getLastLogIndex()).isEqualTo(21);
    assertThat(group().view().last()).isEqualTo(21);
  }

  private List<String> entries() {
    return Objects.requireNonNull(register).entries().stream()
        .map(RecordingStateMachine.Entry::operation)
        .toList();
  }

  @Test
  void aShortAppendThatComesLateTakesNothingBack() {
    store(endpoints(1, 2, 3));
    start(null);
    receive(append(2, 0, 0, 5, entry(1, 2), entry(2, 2), entry(3, 2), entry(4, 2), entry(5, 2)));
    assertThat(group().view().commit()).isEqualTo(5);
    sent.clear();

    receive(append(2, 0, 0, 6, entry(1, 2), entry(2, 2)));

    assertThat(last(AppendEntriesSuccessResponse.class).getLastLogIndex()).isEqualTo(5);
    assertThat(group().view().commit()).isEqualTo(5);
  }

  @Test
  void entriesThatContradictASnapshotDoNotOutliveIt() {
    store(endpoints(1, 2, 3));
    start(null);
    beginContradictingSnapshot();

    receive(snapshot(3, 3, 20, 3, part(20, 3, 1, endpoints(1, 2, 3))));

    assertThat(group().view().commit()).isEqualTo(20);
    assertThat(group().view().last()).isEqualTo(20);
    assertThat(entries()).containsExactly("snapshot in 3");
  }

  @ParameterizedTest
  @CsvSource({",20", "CONTRADICTED_SUFFIX,25"})
  void entriesThatContradictASnapshotDoNotOutliveACrashInItsInstallation(
      @Nullable MicroRaftWorkaroundFlag off, long last) {
    store(endpoints(1, 2, 3));
    start(off);
    beginContradictingSnapshot();

    // The first write stores the snapshot.
    failWrite(2);
    receive(snapshot(3, 3, 20, 3, part(20, 3, 1, endpoints(1, 2, 3))));
    pass(2000);

    assertThat(group().restarts()).isEqualTo(1);
    assertThat(entries()).containsExactly("snapshot in 3");
    assertThat(group().view().last()).isEqualTo(last);
  }

  @ParameterizedTest
  @CsvSource({",restored", "REUSED_TERM,lost"})
  void aLeaderThatReusesATermReplacesItsUnappliedEntries(
      @Nullable MicroRaftWorkaroundFlag off, String applied) {
    store(endpoints(1, 2, 3));
    start(off);

    receiveTenure(7, "lost", 0);
    receiveTenure(8, "restored", 2);

    assertThat(entries()).containsExactly(applied);
  }

  @ParameterizedTest
  @CsvSource({",1", "FORKED_HISTORY,2"})
  void aLeaderThatLacksAnAppliedEntryGetsNoAcknowledgement(
      @Nullable MicroRaftWorkaroundFlag off, int acknowledgements) {
    store(endpoints(1, 2, 3));
    start(off);

    receiveTenure(7, "lost", 2);
    receiveTenure(8, "restored", 2);

    assertThat(all(AppendEntriesSuccessResponse.class)).hasSize(acknowledgements);
  }

  @ParameterizedTest
  @CsvSource({",false", "OUTDATED_SOLE_VOTER,true"})
  void aFollowerThatReplaysItsTimeAsTheOnlyVoterDoesNotElectItself(
      @Nullable MicroRaftWorkaroundFlag off, boolean leads) {
    store(endpoints(1, 2));
    start(off);

    receive(append(2, 0, 0, 9, change(1, 1, MembershipChangeMode.ADD_LEARNER, endpoints(1, 2), 1)));
    pass(5000);

    assertThat(group().view().leads()).isEqualTo(leads);
  }

  /** Receives the first two entries of a leader of term 2. */
  private void receiveTenure(long id, String operation, long commit) {
    receive(
        append(
            2,
            0,
            0,
            commit,
            entry(1, 2, new NoOpEntry(id)),
            entry(2, 2, operation.getBytes(UTF_8))),
        LogHistory.UNKNOWN.append(1, 2, id).extendTo(2));
  }

  /** Appends 25 entries of term 2, then sends half of a snapshot whose entry 20 is of term 3. */
  private void beginContradictingSnapshot() {
    var entries = LongStream.rangeClosed(1, 25).mapToObj(index -> entry(index, 2));
    receive(append(2, 0, 0, 0, entries.toArray(LogEntry[]::new)));
    assertThat(group().view().last()).isEqualTo(25);
    receive(snapshot(3, 3, 20, 3, null));
    assertThat(all(InstallSnapshotResponse.class)).isNotEmpty();
    receive(snapshot(3, 3, 20, 3, part(20, 3, 0, endpoints(1, 2, 3))));
  }

  /** Fails one of the next writes, counted from 1. */
  private void failWrite(int number) {
    var writes = new AtomicInteger();
    disk.fateOfWrites(() ->
        writes.incrementAndGet() == number
            ? InjectedWriteResult.FAILED
            : InjectedWriteResult.WRITTEN);
  }

  @Test
  void aMemberThatMicroRaftTerminatesAfterAFailedWriteRestarts() {
    store(endpoints(1, 2, 3));
    start(MicroRaftWorkaroundFlag.FAIL_STOP);

    failWrite(1);
    receive(append(1, 0, 0, 1, entry(1, 1)));
    assertThat(group().view().condition()).isInstanceOf(RaftMemberStatus.Condition.Failed.class);
    pass(2000);
    receive(append(1, 0, 0, 1, entry(1, 1)));

    assertThat(entries()).containsExactly("op1in1");
  }

  @Test
  void aFollowerWithTheSnapshotsLastEntryNeedsNoSnapshot() {
    store(endpoints(1, 2, 3));
    start(null);
    receive(append(2, 0, 0, 0, entry(1, 2), entry(2, 2), entry(3, 2)));

    receive(snapshot(2, 2, 2, 2, null));

    assertThat(all(InstallSnapshotResponse.class)).isEmpty();
    assertThat(last(AppendEntriesSuccessResponse.class).getLastLogIndex()).isEqualTo(2);
    assertThat(group().view().commit()).isEqualTo(2);
    assertThat(group().view().last()).isEqualTo(3);
    assertThat(entries()).containsExactly("op1in2", "op2in2");
  }

  @Test
  void partsOfTwoLeadersMakeNoSnapshot() {
    store(endpoints(1, 2, 3));
    start(null);
    var voters = endpoints(1, 2, 3);
    receive(snapshot(2, 2, 30, 2, part(30, 2, 0, voters)));
    // The next leader has only an older snapshot.
    receive(snapshot(3, 3, 20, 3, part(20, 3, 1, voters)));
    receive(snapshot(3, 3, 20, 3, part(20, 3, 0, voters)));

    assertThat(entries()).containsExactly("snapshot in 3");
  }

  @ParameterizedTest
  @CsvSource({",0", "MIXED_SNAPSHOT,20"})
  void aPartFromAFormerLeaderCompletesNoSnapshot(
      @Nullable MicroRaftWorkaroundFlag off, long commit) {
    store(endpoints(1, 2, 3));
    start(off);
    var voters = endpoints(1, 2, 3);
    receive(snapshot(3, 3, 20, 2, part(20, 2, 0, voters)));

    receive(snapshot(2, false, 3, 20, 2, part(20, 2, 1, voters)));

    assertThat(group().view().commit()).isEqualTo(commit);
  }

  @Test
  void aFormerCandidateRunsAgainWhenTheLeaderIsGone() {
    store(endpoints(1, 2, 3));
    start(null);
    receive(append(1, 0, 0, 0));
    assertThat(group().view().leader()).contains(MicroRaftMemberId.member(endpoint(2)));
    pass(900);
    sent.clear();

    pass(3000);

    assertThat(all(PreVoteRequest.class)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({",false", "ENDLESS_CANDIDACY,true"})
  void aCandidateThatKeepsLosingStopsRaisingItsTerm(
      @Nullable MicroRaftWorkaroundFlag off, boolean raises) {
    store(endpoints(1, 2, 3));
    start(off);
    grantPreVotes(2);
    pass(20_000);
    var term = group().view().term();
    assertThat(term).isGreaterThan(2);

    pass(20_000);

    assertThat(group().view().term() > term).isEqualTo(raises);
  }

  @ParameterizedTest
  @CsvSource({",9", "UNHEARD_TERM,1"})
  void aMemberWithAnOldTermCatchesUp(@Nullable MicroRaftWorkaroundFlag off, int term) {
    store(endpoints(1, 2, 3));
    start(off);
    receive(
        MODELS
            .createPreVoteResponseBuilder()
            .setGroupId(RaftCodec.GROUP)
            .setSender(endpoint(2))
            .setTerm(9)
            .setGranted(false)
            .build());

    assertThat(group().view().term()).isEqualTo(term);
    pass(2000);
    assertThat(last(PreVoteRequest.class).getTerm()).isEqualTo(term + 1);
  }

  @ParameterizedTest
  @CsvSource({",5", "SLOW_BACKTRACKING,60"})
  void theLeaderSoonFindsThatAFollowerHasNoEntries(
      @Nullable MicroRaftWorkaroundFlag off, int rejections) {
    store(endpoints(1, 2, 3));
    start(off);
    var entries = LongStream.rangeClosed(1, 60).mapToObj(index -> entry(index, 1));
    receive(append(1, 0, 0, 0, entries.toArray(LogEntry[]::new)));
    pass(3000);
    var term = elect();
    var asked = last(AppendEntriesRequest.class);

    for (int rejected = 0; rejected < rejections; rejected++) {
      assertThat(asked.getPreviousLogIndex()).isPositive();
      receive(rejection(3, term, asked));
      asked = last(AppendEntriesRequest.class);
    }

    assertThat(asked.getPreviousLogIndex()).isZero();
  }

  @ParameterizedTest
  @CsvSource({",0", "ROLLED_BACK_FOLLOWER,61"})
  void resendsEntriesThatAFollowerHasLost(@Nullable MicroRaftWorkaroundFlag off, long previous) {
    store(endpoints(1, 2, 3));
    start(off);
    var entries = LongStream.rangeClosed(1, 60).mapToObj(index -> entry(index, 1));
    receive(append(1, 0, 0, 0, entries.toArray(LogEntry[]::new)));
    pass(3000);
    var term = elect();
    receive(appended(3, term, 60, last(AppendEntriesRequest.class)));
    receive(appended(3, term, 61, last(AppendEntriesRequest.class)));

    for (int rejected = 0; rejected < 6; rejected++) {
      receive(rejection(3, term, last(AppendEntriesRequest.class)));
    }

    assertThat(last(AppendEntriesRequest.class).getPreviousLogIndex()).isEqualTo(previous);
    assertThat(group().view().commit()).isEqualTo(61);
  }

  @ParameterizedTest
  @CsvSource({",0", "ROLLED_BACK_FOLLOWER,2"})
  void lostEntriesDoNotCountTowardsAMajority(@Nullable MicroRaftWorkaroundFlag off, long commit) {
    store(endpoints(1, 2, 3, 4, 5));
    start(off);
    receive(append(1, 0, 0, 0, entry(1, 1)));
    pass(3000);
    respondVotes(2, 3);
    var term = group().view().term();
    var request = last(AppendEntriesRequest.class);
    receive(appended(3, term, 2, request));
    group().propose(new byte[1]);
    pass(1);

    receive(rejection(3, term, request));
    receive(appended(4, term, 2, request));

    assertThat(group().view().commit()).isEqualTo(commit);
  }

  @Test
  void aFollowerThatLacksOnlyEntriesBehindTheSnapshotGetsNone() {
    var voters = endpoints(1, 2, 3);
    store(voters, part(100, 1, 0, voters), part(100, 1, 1, voters));
    start(null);
    var entries = LongStream.rangeClosed(101, 160).mapToObj(index -> entry(index, 1));
    receive(append(1, 100, 1, 100, entries.toArray(LogEntry[]::new)));
    pass(3000);
    var term = elect();

    for (int rejected = 0; rejected < 5; rejected++) {
      receive(rejection(3, term, last(AppendEntriesRequest.class)));
    }

    assertThat(last(AppendEntriesRequest.class).getPreviousLogIndex()).isEqualTo(100);
    assertThat(all(InstallSnapshotRequest.class)).isEmpty();
  }

  @Test
  void snapshotsAreNeverCloseToEachOther() {
    for (var interval : new int[] {1, 5, 19, 20, 100, 128, 1 << 20}) {
      for (long snapshot = 0; snapshot < 3000; snapshot++) {
        var suited = RaftSnapshotIntervalPolicy.after(snapshot, interval);
        assertThat(suited).isBetween(interval, interval + interval / 5 + 1);
        assertThat(RaftSnapshotIntervalPolicy.leavesNoGap(suited, snapshot)).isTrue();
      }
    }
    assertThat(RaftSnapshotIntervalPolicy.leavesNoGap(128, 120)).isFalse();
    assertThat(RaftSnapshotIntervalPolicy.allows(128, 0, 50)).isTrue();
    assertThat(RaftSnapshotIntervalPolicy.allows(128, 50, 55)).isFalse();
    assertThat(RaftSnapshotIntervalPolicy.allows(128, 50, 120)).isFalse();
  }

  /** {@code ./dev sim --without GUARD} searches more seeds, which other workarounds need. */
  @ParameterizedTest
  @CsvSource({
    "FAIL_STOP",
    "CLOSE_SNAPSHOTS",
    "DEMOTED_CANDIDATE",
    "ROLLED_BACK_FOLLOWER",
    "FORCED_VOTES"
  })
  void theSimulationDetectsADisabledWorkaround(String what) {
    var faulty = RaftSimulation.InjectedBug.without(what);

    assertThat(LongStream.rangeClosed(1, ENOUGH_SEEDS))
        .anyMatch(seed ->
            new RaftSimulation(seed, RaftSimulation.STEPS, faulty, null)
                .run()
                .violation()
                .isPresent());
  }
}
