package io.sampo.cluster.raft;

import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.RaftMemberStatus.Role;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A fake Raft group whose view and results are set by the test. */
public final class FakeGroup implements RaftGroup {
  private final List<MembershipChange> changes = new CopyOnWriteArrayList<>();
  private final List<Consumer<RaftMemberStatus>> listeners = new CopyOnWriteArrayList<>();
  private volatile Supplier<RaftMemberStatus> views;
  private volatile Function<byte[], CompletionStage<Applied>> proposals =
      _ -> failure(Kind.NOT_LEADER);
  private volatile BiFunction<Long, Duration, CompletionStage<Void>> waits =
      (_, _) -> CompletableFuture.completedFuture(null);
  private volatile boolean hasMajority;

  public FakeGroup(RaftMemberStatus view) {
    this.views = () -> view;
  }

  public FakeGroup see(Supplier<RaftMemberStatus> view) {
    views = view;
    listeners.forEach(listener -> listener.accept(view.get()));
    return this;
  }

  public FakeGroup onPropose(Function<byte[], CompletionStage<Applied>> response) {
    proposals = response;
    return this;
  }

  public FakeGroup onAwait(BiFunction<Long, Duration, CompletionStage<Void>> response) {
    waits = response;
    return this;
  }

  /** Returns the membership changes requested so far, in order. */
  public List<MembershipChange> changes() {
    return List.copyOf(changes);
  }

  public static <T> CompletionStage<T> failure(Kind kind) {
    return CompletableFuture.failedFuture(new ConsensusException(kind, "as the test says"));
  }

  public static MemberId member(long peer) {
    return MemberId.of(new PeerId(peer), 0);
  }

  /** Returns the Raft view of a leader. */
  public static RaftMemberStatus leading(MemberId self, MemberId... others) {
    return view(self, Role.LEADER, Optional.of(self), others);
  }

  /** Returns the Raft view of a follower, whose leader may be unknown. */
  public static RaftMemberStatus following(
      MemberId self, Optional<MemberId> leader, MemberId... others) {
    return view(self, Role.FOLLOWER, leader, others);
  }

  private static RaftMemberStatus view(
      MemberId self, Role role, Optional<MemberId> leader, MemberId... others) {
    var members = new java.util.HashSet<>(Set.of(others));
    members.add(self);
    return new RaftMemberStatus(
        self,
        role,
        1,
        leader,
        members,
        members,
        1,
        1,
        1,
        Map.of(),
        Set.of(),
        new RaftMemberStatus.Condition.Working(),
        0);
  }

  /** Sets whether a majority confirms the leadership. At first none does. */
  public FakeGroup withMajority(boolean confirms) {
    hasMajority = confirms;
    return this;
  }

  @Override
  public RaftMemberStatus view() {
    return views.get();
  }

  @Override
  public void listen(Consumer<RaftMemberStatus> listener) {
    listeners.add(listener);
  }

  @Override
  public CompletionStage<Applied> propose(byte[] operation) {
    return proposals.apply(operation);
  }

  @Override
  public CompletionStage<Long> confirmLeadership(Duration limit) {
    return hasMajority ? CompletableFuture.completedStage(0L) : failure(Kind.NOT_NOW);
  }

  @Override
  public CompletionStage<Void> awaitApplied(long index, Duration limit) {
    return waits.apply(index, limit);
  }

  @Override
  public CompletionStage<Void> change(MembershipChange change) {
    changes.add(change);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> transferLeadership(MemberId to) {
    return failure(Kind.NOT_NOW);
  }

  @Override
  public CompletionStage<Void> snapshot() {
    return failure(Kind.NOT_NOW);
  }

  @Override
  public void receive(byte[] message) {}

  @Override
  public CompletionStage<Void> stop() {
    return CompletableFuture.completedFuture(null);
  }
}
