package io.sampo.cluster.raft;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.PeerRemovalRules;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.AdmissionRules;
import io.sampo.cluster.control.membership.JoinDecision;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.PeerStanding;
import io.sampo.cluster.control.start.StartEvidence;
import io.sampo.cluster.control.start.StartFacts;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.ShardSplitter;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.placement.operator.PeerRemover;
import io.sampo.cluster.raft.MembershipSimulation.Guard;
import io.sampo.cluster.replication.VirtualProcess;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * One run of a {@link SimPeer} as a member. Raft, the metadata, the rules of admission and removal,
 * the planner, the balancer and the clients are real. The threads and actors that drive them are
 * modelled. Any member may act as the coordinator, and fences the others as a new one does.
 */
final class SimMemberProcess {
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RECONCILE_PERIOD = Duration.ofMillis(100);
  private static final Duration SLOW_PERIOD = Duration.ofMillis(400);

  private final SimCluster cluster;
  private final SimPeer peer;
  private final VirtualProcess process;
  private final MemberId self;
  private final SimThread thread;
  private final ClusterStateHolder metadata;
  private final MicroRaftGroup group;
  private final RaftProposalClient log;
  private final MetadataCommandClient commands;
  private final MembershipChangePlanner planner;
  private final Balancer balancer;
  private final PeerRemover remover;

  /** The members whose addresses are known from their own connections. */
  private final Set<MemberId> heard = new HashSet<>();

  private boolean isReconciling;
  private final Set<UUID> putOff = new HashSet<>();
  private boolean isAdmitting;
  private boolean hasLeft;

  record JoinReply(JoinDecision decision, MemberId leader, PeerRegistry peers) {}

  SimMemberProcess(
      SimCluster cluster,
      SimPeer peer,
      VirtualProcess process,
      RaftStartMode start,
      CrashingDisk disk) {
    this.cluster = cluster;
    this.peer = peer;
    this.process = process;
    self = start.self();
    thread = new SimThread(cluster.time());
    metadata = new ClusterStateHolder(ClusterState.EMPTY, process);
    try (var store = disk.open()) {
      cluster.trace().add("load", self, new MetadataStateMachine(store, metadata).applied());
    }
    group =
        MicroRaftGroup.start(
            start,
            cluster.raftSettings(),
            new RaftGroupDependencies(
                disk::open,
                store -> new Observed(new MetadataStateMachine(store, metadata)),
                new Link(),
                thread,
                new Random(cluster.random().nextLong()),
                thread::nanoTime,
                TestInstruments.UNREAD));
    group.listen(view -> cluster.onView(peer, view));
    log =
        new RaftProposalClient(
            group,
            (leader, operation, limit) ->
                cluster.call(process, self, leader, limit, there -> there.group.propose(operation)),
            process,
            TestInstruments.UNREAD);
    commands =
        new MetadataCommandClient(
            group,
            (request, limit) ->
                cluster.call(process, self, coordinator(), limit, there -> there.decide(request)),
            _ -> true,
            metadata.catalog(),
            self.peer(),
            this::now,
            cluster::nextId,
            process);
    planner =
        new MembershipChangePlanner(
            cluster.maxVoters(), SimCluster.SILENCE_LIMIT, process::nanoTime);
    balancer = newBalancer();
    remover =
        new PeerRemover(
            group, log, metadata, commands, balancer, this::voters, () -> hasLeft, process);
    process.repeat(RECONCILE_PERIOD, Runnable::run, this::reconcile);
    process.repeat(SLOW_PERIOD, Runnable::run, this::detectRemoval);
    process.repeat(SLOW_PERIOD, Runnable::run, this::detectFork);
    process.repeat(SLOW_PERIOD, Runnable::run, this::balance);
  }

  private Balancer newBalancer() {
    return new Balancer(
        new Balancer.Dependencies(
            self.peer(),
            NodeConfig.DEFAULTS,
            metadata,
            this::isAlive,
            _ -> true,
            _ -> CompletableFuture.completedStage(true),
            this::voters,
            () -> hasLeft,
            _ -> false,
            this::execute,
            () -> CompletableFuture.completedStage(List.of()),
            Map::of,
            new ShardSplitter(0, (_, _) -> CompletableFuture.completedStage(false)),
            process,
            Runnable::run));
  }

  MemberId id() {
    return self;
  }

  VirtualProcess process() {
    return process;
  }

  RaftGroup group() {
    return group;
  }

  RaftMemberStatus view() {
    return group.view();
  }

  ClusterState state() {
    return metadata.state();
  }

  RaftProposalClient log() {
    return log;
  }

  PeerRemover remover() {
    return remover;
  }

  Balancer balancer() {
    return balancer;
  }

  boolean hasLeft() {
    return hasLeft;
  }

  CompletionStage<Boolean> execute(CatalogCommand command) {
    return commands.execute(command, STEP_TIMEOUT);
  }

  void receive(MemberId from, byte[] message) {
    heard.add(from);
    group.receive(message);
  }

  void end() {
    thread.end();
  }

  private Instant now() {
    return Instant.EPOCH.plusNanos(process.nanoTime());
  }

  private boolean isAlive(PeerId other) {
    return other.equals(self.peer())
        || state().peers().of(other).filter(at -> cluster.hears(self, at.memberId())).isPresent();
  }

  private RaftVoterLiveness voters() {
    return new RaftVoterLiveness(
        view().voters().stream().map(MemberId::peer).collect(Collectors.toSet()),
        state().peers().known().keySet().stream()
            .map(PeerId::new)
            .filter(this::isAlive)
            .collect(Collectors.toSet()));
  }

  // --- the coordinator

  private MemberId coordinator() {
    return cluster.random().nextBoolean() ? self : view().leader().orElse(self);
  }

  private CompletionStage<Coordinator.Response> decide(CoordinatorRequest request) {
    return log.submit(new RaftLogOperation.Acquire(null, cluster.nextId()), STEP_TIMEOUT)
        .thenCompose(logged ->
            log.awaitApplied(logged.index(), STEP_TIMEOUT)
                .thenComposeAsync(
                    _ -> persist(request, (RaftApplyResult.Acquired) logged.response()), process));
  }

  private CompletionStage<Coordinator.Response> persist(
      CoordinatorRequest request, RaftApplyResult.Acquired lease) {
    var state = state();
    var catalog = state.catalog();
    var known = catalog.outcomes().of(request.id());
    if (known.isPresent()) {
      return CompletableFuture.completedStage(
          new Coordinator.Response(known.get(), catalog.index()));
    }
    if (now().isAfter(request.deadline())) {
      return CompletableFuture.failedStage(new IllegalStateException("too late"));
    }
    var plain = CatalogStateMachine.decide(catalog, request.command(), Long.MAX_VALUE);
    var guarded = PeerRemovalRules.guard(catalog, state.peers(), plain);
    var change =
        (cluster.has(Guard.STAGED_REMOVAL) || guarded.events().isEmpty() ? guarded : plain)
            .change(request.id());
    var append =
        new RaftLogOperation.Append(
            lease.fencingToken(), cluster.nextId(), lease.sequence(), List.of(change));
    return commit(append)
        .thenApply(_ ->
            new Coordinator.Response(change.outcome(), catalog.index() + change.events().size()));
  }

  private CompletionStage<Void> commit(RaftLogOperation operation) {
    return log.submit(operation, STEP_TIMEOUT)
        .thenAccept(logged -> {
          if (!(logged.response() instanceof RaftApplyResult.Done)) {
            throw new IllegalStateException("not applied: " + logged.response());
          }
        });
  }

  // --- admission and removal

  /** Commits the decision on a join request, one at a time. */
  CompletionStage<JoinReply> admit(JoinRequest request) {
    if (isAdmitting || !view().leads() || state().peers().uriOf(self).isEmpty()) {
      return CompletableFuture.failedStage(new IllegalStateException("not now"));
    }
    var decision =
        AdmissionRules.decide(
            request,
            state(),
            new AdmissionRules.LeaderView(
                SimCluster.ID, this::isAlive, _ -> Optional.empty(), putOff::remove));
    cluster.trace().add("decide", self, decision);
    if (decision instanceof JoinDecision.Retry) {
      putOff.add(request.token());
    }
    CompletionStage<?> steps = CompletableFuture.completedStage(true);
    if (decision instanceof JoinDecision.Admit admit) {
      for (var command : admit.commands()) {
        steps = steps.thenCompose(_ -> execute(command));
      }
      for (var holder : admit.evicted()) {
        boolean holds = state().catalog().hostingPeers().contains(holder.value());
        var eviction =
            cluster.has(Guard.STAGED_REMOVAL)
                ? new CatalogCommand.ReplacePeer(holder, admit.peer().asSuccessor())
                : new CatalogCommand.RemovePeer(holder, holds);
        steps = steps.thenCompose(_ -> execute(eviction));
      }
      steps = steps.thenCompose(_ -> commit(new RaftLogOperation.Announce(admit.peer())));
    }
    isAdmitting = true;
    return steps
        .thenApply(_ -> new JoinReply(decision, self, state().peers()))
        .whenComplete((_, _) -> isAdmitting = false);
  }

  private void reconcile() {
    if (isReconciling) {
      return;
    }
    var view = view();
    var state = state();
    planner
        .departed(view, state.peers())
        .<CompletionStage<?>>map(member ->
            group.propose(RaftLogEntryCodec.write(new RaftLogOperation.Deregister(member.value()))))
        .or(() -> planner.next(view, state.peers(), state.catalog()).map(group::change))
        .ifPresent(step -> {
          isReconciling = true;
          process
              .within(STEP_TIMEOUT, step.toCompletableFuture())
              .whenComplete((_, _) -> isReconciling = false);
        });
  }

  private void detectRemoval() {
    var peers = state().peers();
    if (hasLeft || (peers.stays(self.peer()) && view().leader().isPresent())) {
      return;
    }
    for (var other : peers.known().values()) {
      cluster
          .call(process, self, other.memberId(), STEP_TIMEOUT, there -> there.releases(self))
          .thenAccept(released -> {
            if (released && !hasLeft) {
              cluster.trace().add("leave", self);
              cluster.invariants().onReleased(self);
              hasLeft = true;
              group.stop();
            }
          });
    }
  }

  private CompletionStage<Boolean> releases(MemberId asker) {
    return CompletableFuture.completedStage(
        state().peers().wasRemoved(asker) && !view().mayVote(asker::equals));
  }

  private void detectFork() {
    if (hasLeft || view().leader().isPresent()) {
      return;
    }
    var own = new StoredMembership(self, Lineage.of(SimCluster.ID), state(), group.history());
    var answers =
        cluster.members().stream()
            .filter(other -> !other.hasLeft && cluster.hears(self, other.self))
            .map(other -> other.answer(self))
            .toList();
    var flags = StartFlags.of(peer.uri(), Optional.empty());
    if (new StartEvidence(StartFacts.Volume.MEMBER, own, flags, cluster.nextId(), answers)
        .forkAnswer()
        .isPresent()) {
      cluster.onFork(peer);
    }
  }

  private StartEvidence.Answer answer(MemberId asker) {
    var peers = state().peers();
    return new StartEvidence.Answer(
        peer.uri(),
        new PeerStanding(
            cluster.nextId(),
            self.value(),
            Lineage.of(SimCluster.ID),
            state().catalog().index(),
            PeerStanding.Phase.RUNNING,
            view().leader().isPresent(),
            view().voters().stream().map(MemberId::value).toList(),
            peers.of(asker.peer()).orElse(null),
            null,
            peers.wasRemoved(asker),
            List.of(),
            group.history()));
  }

  private void balance() {
    if (view().leads()) {
      balancer.act();
    }
  }

  /** Reaches the members whose address is known. */
  private final class Link implements RaftTransport {
    @Override
    public void send(MemberId to, byte[] message) {
      boolean isAddressed = state().peers().uriOf(to).isPresent() || heard.contains(to);
      if (isAddressed && !thread.ended()) {
        cluster.network().send(thread.nanoTime(), self, to, message);
      }
    }

    @Override
    public boolean isReachable(MemberId member) {
      return cluster.hears(self, member);
    }
  }

  /** Shows each applied state to the invariants. */
  private final class Observed implements RaftStateMachine {
    private final MetadataStateMachine machine;

    Observed(MetadataStateMachine machine) {
      this.machine = machine;
    }

    @Override
    public Object apply(long index, byte[] operation) {
      var before = state();
      var result = machine.apply(index, operation);
      // A joiner hides the states before its admission.
      if (machine.applied() == index && state().journal().fencingToken() > 0) {
        cluster.onApplied(peer, view(), index, before, state());
      }
      return result;
    }

    @Override
    public long applied() {
      return machine.applied();
    }

    @Override
    public List<byte[]> snapshot() {
      return machine.snapshot();
    }

    @Override
    public void install(long index, List<byte[]> chunks) {
      machine.install(index, chunks);
    }
  }
}
