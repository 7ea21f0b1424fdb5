package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftGroupMembersState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.statemachine.NoOp;
import io.microraft.impl.task.QueryTask;
import io.microraft.impl.task.ReplicateTask;
import io.microraft.impl.util.OrderedFuture;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import io.microraft.transport.Transport;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One MicroRaft node instance, from opening the store until its first failure or shutdown. The node
 * is abandoned rather than terminated: its pending tasks are dropped, as in a crash. Confined to
 * the Raft thread; the owner inspects the node after each task.
 */
final class MicroRaftNodeRunner {

  /**
   * Limit on uncommitted entries, each up to 128 KiB. MicroRaft's own limit is set higher, to leave
   * room for the no-op entries of new leaders.
   */
  private static final int MAX_PENDING_ENTRIES = 512;

  /** AppendEntries batch size. MicroRaft sends one entry more than this. */
  private static final int ENTRIES_IN_MESSAGE = 30;

  static {
    assert (ENTRIES_IN_MESSAGE + 1) * (RaftGroup.MAX_OPERATION_BYTES + 64)
        < RaftTransport.MAX_MESSAGE_BYTES;
  }

  private static final int NEVER_SECONDS = 1_000_000;

  private final Consumer<MicroRaftNodeRunner> afterTask;
  private final RaftThread thread;
  private final MicroRaftWorkarounds guards;
  private final HistoryTracker history;
  private final StateMachineAdapter bridge;
  private final RaftNodeImpl node;
  private final RaftState state;
  private final InboundRaftMessageFilter ingress;
  private final MemberId self;
  private final Clock clock;
  private final ResponsiveFollowerTracker steady;
  private final FollowerProgress followers;
  private final MicroRaftElectionBugWorkarounds elections;
  private final ElectionBackoff backoff;
  private final MembershipChanger changes;
  private final int interval;

  private List<Runnable> afterwards = new ArrayList<>();
  private boolean within;
  private boolean over;
  private @Nullable Throwable failure;
  private @Nullable RaftGroupMembersState membersSeen;
  private Set<MemberId> members = Set.of();
  private Set<MemberId> voters = Set.of();

  /** Builds the node from the store without starting it. */
  MicroRaftNodeRunner(
      RaftStartMode start,
      RaftSettings settings,
      KeyValueStore disk,
      RaftGroupDependencies environment,
      MicroRaftWorkarounds guards,
      Consumer<MicroRaftNodeRunner> afterTask) {
    this.afterTask = afterTask;
    this.thread = environment.thread();
    this.guards = guards;
    RaftStoreInitializer.prepare(disk, start);
    var store =
        new MicroRaftStore(disk, guards, environment.metrics(), thread::nanoTime, this::fail);
    var restored = store.load();
    var timing = settings.timing();
    var snapshot = restored.getSnapshotEntry();
    var wanted =
        settings.compactEntries() == 0
            ? RaftSettings.MAX_COMPACT_ENTRIES
            : RaftSnapshotIntervalPolicy.forSize(sizeOf(snapshot), settings.compactEntries());
    this.interval =
        guards.isEnabled(MicroRaftWorkaroundFlag.CLOSE_SNAPSHOTS)
            ? RaftSnapshotIntervalPolicy.after(snapshot == null ? 0 : snapshot.getIndex(), wanted)
            : wanted;
    this.clock = timing.startClock(thread);
    this.steady = new ResponsiveFollowerTracker(timing.heartbeats());
    this.history = new HistoryTracker(disk, this::raftState, environment.tenureIds());
    this.bridge =
        new StateMachineAdapter(
            history.open(environment.state()),
            history,
            guards.isEnabled(MicroRaftWorkaroundFlag.FAIL_STOP),
            this::fail);
    this.node =
        (RaftNodeImpl)
            RaftNode.newBuilder()
                .setGroupId(RaftCodec.GROUP)
                .setRestoredState(restored)
                .setConfig(config(interval, timing, restored))
                .setExecutor(new MicroRaftExecutor(thread, timing, environment.random(), this))
                .setClock(clock)
                .setRandom(environment.random())
                .setTransport(
                    new Sender(
                        new RaftCodec(start.cluster(), start.self()),
                        environment.transport(),
                        history))
                .setStateMachine(bridge)
                .setStore(store)
                .setModelFactory(MODELS)
                .setRaftNodeReportListener(this::onReport)
                .build();
    this.state = node.state();
    this.ingress = new InboundRaftMessageFilter(node, history, guards);
    this.self = start.self();
    this.followers = new FollowerProgress(node, clock);
    this.elections = new MicroRaftElectionBugWorkarounds(node, followers, guards);
    this.backoff =
        new ElectionBackoff(
            settings.leaderTimeout(), environment.random(), state.term(), thread.nanoTime());
    this.changes = new MembershipChanger(node, followers, guards);
  }

  private RaftState raftState() {
    return state;
  }

  private static long sizeOf(@Nullable SnapshotEntry snapshot) {
    return snapshot == null
        ? 0
        : ((List<?>) snapshot.getOperation())
            .stream()
                .mapToLong(chunk -> ((byte[]) ((SnapshotChunk) chunk).getOperation()).length)
                .sum();
  }

  private static RaftConfig config(
      int interval, MicroRaftTimeConverter timing, RestoredRaftState restored) {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(timing.heartbeats())
        .setLeaderElectionTimeoutMillis(timing.electionMillis())
        .setAppendEntriesRequestBatchSize(ENTRIES_IN_MESSAGE)
        .setCommitCountToTakeSnapshot(interval)
        // MicroRaft derives its log capacity from this limit, and would silently drop restored
        // entries that exceed the capacity.
        .setMaxPendingLogEntryCount(2 * MAX_PENDING_ENTRIES + restored.getLogEntries().size())
        // Only the leader sends snapshots, because each member chunks its snapshot differently.
        .setTransferSnapshotsFromFollowersEnabled(false)
        .setRaftNodeReportPublishPeriodSecs(NEVER_SECONDS)
        .build();
  }

  /** Adapts the Raft transport to MicroRaft's outbound interface. */
  private record Sender(RaftCodec codec, RaftTransport transport, HistoryTracker history)
      implements Transport {
    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
      var to = MicroRaftMemberId.member(target);
      var bytes = codec.encode(to, message, history.attachedTo(message, to));
      if (bytes.length <= RaftTransport.MAX_MESSAGE_BYTES) {
        transport.send(to, bytes);
      }
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
      return transport.isReachable(MicroRaftMemberId.member(endpoint));
    }
  }

  // --- tasks

  /** Runs a task of MicroRaft, and then lets the owner check the node and publish its status. */
  void run(Runnable task) {
    if (over) {
      return;
    }
    within = true;
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failure = failure == null ? e : failure;
    } finally {
      within = false;
    }
    backoff.observe(state.term(), state.leader() != null, this::electionTurn, thread.nanoTime());
    afterTask.accept(this);
  }

  private int electionTurn() {
    var others = state.remoteVotingMembers();
    long lower =
        others.stream()
            .filter(voter -> MicroRaftMemberId.member(voter).compareTo(self) < 0)
            .count();
    return (int) ((lower + state.term()) % (others.size() + 1));
  }

  /** Returns true if this member must not start an election now. */
  boolean delaysElections() {
    return guards.needed(
        MicroRaftWorkaroundFlag.HASTY_ELECTIONS,
        state.leader() == null && backoff.isHolding(thread.nanoTime()));
  }

  /** Returns true if this member is the only voter in a log that it knows to be incomplete. */
  boolean isOutdatedSoleVoter() {
    return ingress.isOutdatedSoleVoter();
  }

  /** Returns true if called from inside a running task. */
  boolean within() {
    return within;
  }

  /** Defers an action until the current Raft task has ended and its status is published. */
  void afterwards(Runnable task) {
    afterwards.add(task);
  }

  /** Runs the actions that were deferred to the end of the current Raft task. */
  void runDeferredActions() {
    var now = afterwards;
    afterwards = new ArrayList<>();
    now.forEach(Runnable::run);
  }

  private void fail(RuntimeException cause) {
    if (guards.needed(MicroRaftWorkaroundFlag.FAIL_STOP, failure == null)) {
      failure = cause;
    }
  }

  /** MicroRaft terminates after a fatal error as after a removal; only its report differs. */
  private void onReport(RaftNodeReport report) {
    if (failure == null && report.getReason() == RaftNodeReportReason.FATAL_FAILURE) {
      failure = new IllegalStateException("MicroRaft has stopped after the error that it logged");
    }
  }

  /** Returns the fatal error that stopped the node, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /**
   * Returns true if the node must restart with a different snapshot interval. This is needed when
   * the next automatic snapshot would be too close to the previous one, which triggers a MicroRaft
   * bug, and when the state has outgrown the interval.
   */
  boolean needsNewSnapshotInterval() {
    return RaftSnapshotIntervalPolicy.isOutgrown(interval, bridge.snapshotBytes())
        || (guards.isEnabled(MicroRaftWorkaroundFlag.CLOSE_SNAPSHOTS)
            && !RaftSnapshotIntervalPolicy.leavesNoGap(interval, state.log().snapshotIndex()));
  }

  /** Returns true if this member has been removed from the group. */
  boolean hasLeft() {
    return node.getStatus() == RaftNodeStatus.TERMINATED;
  }

  /** Drops all further tasks. */
  void end() {
    over = true;
  }

  // --- operations, each run as one task

  void start() {
    node.start()
        .whenComplete((_, e) -> {
          if (e != null && failure == null) {
            failure = e;
          }
        });
  }

  void handle(RaftMessage message, @Nullable LogHistory ofSender) {
    if (message instanceof PreVoteResponse response && response.isGranted() && delaysElections()) {
      return; // the pre-vote is repeated at its timeout
    }
    ingress.handle(message, ofSender);
  }

  /** Runs the periodic follower and election checks, once per heartbeat interval. */
  void beat() {
    if (node.getStatus() == RaftNodeStatus.INITIAL || hasLeft()) {
      return;
    }
    steady.beat(followers.lastResponseTimes(), clock.millis());
    elections.beat();
  }

  CompletableFuture<RaftGroup.Applied> replicate(byte[] operation) {
    var future = new OrderedFuture<Object>();
    if (state.log().lastLogOrSnapshotIndex() - state.commitIndex() >= MAX_PENDING_ENTRIES) {
      future.fail(new ConsensusException(Kind.NOT_NOW, "too many entries wait for their commit"));
    } else {
      new ReplicateTask(node, operation, future).run();
    }
    return future.thenApply(
        applied -> new RaftGroup.Applied(applied.getCommitIndex(), applied.getResult()));
  }

  /** Confirms leadership with a quorum and completes with the commit index at that time. */
  CompletableFuture<Long> confirmLeadership() {
    var future = new OrderedFuture<Object>();
    new QueryTask(node, NoOp.INSTANCE, QueryPolicy.LINEARIZABLE, 0, Optional.empty(), future).run();
    return future.thenApply(Ordered::getCommitIndex);
  }

  MembershipChanger changes() {
    return changes;
  }

  /**
   * Takes a Raft snapshot. Does nothing if the log index is within a few entries of the previous
   * snapshot or of the next automatic snapshot.
   */
  CompletableFuture<?> snapshot() {
    return guards.isEnabled(MicroRaftWorkaroundFlag.CLOSE_SNAPSHOTS)
            && !RaftSnapshotIntervalPolicy.allows(
                interval, state.log().snapshotIndex(), state.lastApplied())
        ? CompletableFuture.completedFuture(state.lastApplied())
        : node.takeSnapshot();
  }

  // --- status

  LogHistory appliedHistory() {
    return history.applied();
  }

  RaftMemberStatus view(RaftMemberStatus.Condition condition) {
    var effective = state.effectiveGroupMembers();
    if (effective != membersSeen) {
      membersSeen = effective;
      members = ids(effective.getMembers());
      voters = ids(effective.getVotingMembers());
    }
    return new RaftMemberStatus(
        self,
        role(),
        state.term(),
        Optional.ofNullable(state.leader()).map(MicroRaftMemberId::member),
        members,
        voters,
        // After a restart, MicroRaft's indexes lag behind the persisted state machine.
        Math.max(state.commitIndex(), bridge.applied()),
        Math.max(state.lastApplied(), bridge.applied()),
        state.log().lastLogOrSnapshotIndex(),
        followers.matched(),
        steady.members(),
        condition,
        thread.nanoTime());
  }

  private RaftMemberStatus.Role role() {
    return switch (state.role()) {
      case LEADER -> RaftMemberStatus.Role.LEADER;
      case CANDIDATE -> RaftMemberStatus.Role.CANDIDATE;
      case FOLLOWER ->
          InboundRaftMessageFilter.isDemoted(state)
              ? RaftMemberStatus.Role.LEARNER
              : RaftMemberStatus.Role.FOLLOWER;
      case LEARNER -> RaftMemberStatus.Role.LEARNER;
    };
  }

  private static Set<MemberId> ids(Collection<RaftEndpoint> endpoints) {
    return Set.copyOf(endpoints.stream().map(MicroRaftMemberId::member).toList());
  }
}
