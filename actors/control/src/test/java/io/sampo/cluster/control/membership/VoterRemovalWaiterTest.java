package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class VoterRemovalWaiterTest {
  private static final MemberId STAYS = member(1);
  private static final MemberId LEAVES = member(2);

  @AutoClose
  private final StatusTestPeer leader = new StatusTestPeer(STAYS, leading(STAYS, LEAVES));

  @AutoClose
  private final StatusTestPeer removed =
      new StatusTestPeer(LEAVES, FakeGroup.following(LEAVES, Optional.of(STAYS), STAYS));

  private final SteppedScheduler scheduler = new SteppedScheduler();

  @BeforeEach
  void removeFromTheRegistry() {
    for (var peer : List.of(leader, removed)) {
      peer.knows(STAYS, leader.address());
      peer.knows(LEAVES, removed.address());
      peer.executes(new CatalogCommand.RemovePeer(LEAVES.peer(), false));
    }
  }

  /** The removed peer's own view never changes, because it gets no more entries. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitsUntilTheMembershipChangeIsCommitted(boolean onRemovedPeer) {
    var done = await(onRemovedPeer ? removed : leader);
    assertThat(done).as("while it votes").isNotDone();

    leader.see(uncommitted(leading(STAYS)));
    scheduler.step();
    assertThat(done).as("while the change is only appended").isNotDone();

    leader.see(leading(STAYS));
    while (!done.isDone()) {
      scheduler.step();
    }
    assertThat(done).isCompletedWithValue(true);
    assertThat(Duration.ofNanos(scheduler.nanoTime())).isLessThan(Duration.ofSeconds(10));
  }

  @Test
  void failsIfThePeerStillVotesAfterTenSeconds() {
    var done = await(leader);

    while (!done.isDone()) {
      scheduler.step();
    }

    assertThat(done)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("'remove the vote of peer 2' timed out");
    assertThat(Duration.ofNanos(scheduler.nanoTime())).hasSeconds(10);
  }

  private CompletableFuture<Boolean> await(StatusTestPeer on) {
    var done = on.voterRemoval(scheduler).require(LEAVES.peer()).toCompletableFuture();
    done.whenComplete((_, _) -> scheduler.idle.release());
    scheduler.idle.acquireUninterruptibly();
    return done;
  }

  private static RaftMemberStatus uncommitted(RaftMemberStatus view) {
    return new RaftMemberStatus(
        view.self(),
        view.role(),
        view.term(),
        view.leader(),
        view.members(),
        view.voters(),
        view.commit(),
        view.applied(),
        view.commit() + 1,
        view.matched(),
        view.steady(),
        view.condition(),
        view.tickNanos());
  }

  /** Runs one poll at a time, in virtual time. */
  private static final class SteppedScheduler implements Scheduler {
    /** Released when a poll has ended. */
    final Semaphore idle = new Semaphore(0);

    private volatile long nanos;
    private volatile Runnable next = () -> {};

    void step() {
      next.run();
      idle.acquireUninterruptibly();
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      long dueNanos = nanos + delay.toNanos();
      next =
          () -> {
            nanos = dueNanos;
            task.run();
          };
      idle.release();
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }

    @Override
    public void execute(Runnable task) {
      later(Duration.ZERO, this, task);
    }
  }
}
