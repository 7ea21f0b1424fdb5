package io.sampo.cluster.collection.routing;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.Failures;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A shard whose replicas may be about to change places: peers hear one after the other that one is
 * gone and another serves. A read that only comes to such as do not serve looks for its way again.
 * So does one that fails at other peers while the replica here makes sure that it has all.
 *
 * @param first the way that was found at the beginning
 * @param next the way as it is at any later time; both refuse while no replica can be asked
 * @param ownWillDo whether this peer's replica is to serve, and its answer would be enough
 */
record RetryingView(
    Supplier<ShardView> first, Supplier<ShardView> next, boolean ownWillDo, Scheduler scheduler)
    implements ShardView {
  /** Far longer than it takes until all have heard, and short for who waits in vain. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(20);

  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    long giveUpNanos = scheduler.nanoTime() + PATIENCE.toNanos();
    boolean hasLess = deadline.atNanos() - giveUpNanos < 0;
    return read(first, request, deadline, hasLess ? deadline.atNanos() : giveUpNanos);
  }

  private <A> CompletionStage<A> read(
      Supplier<ShardView> way, ShardRead<A> request, Deadline deadline, long giveUpNanos) {
    CompletionStage<A> answer;
    try {
      answer = way.get().read(request, deadline);
    } catch (RefusedException e) {
      answer = CompletableFuture.failedStage(e);
    }
    return answer.exceptionallyCompose(
        failure ->
            mayPass(Failures.cause(failure)) && scheduler.nanoTime() - giveUpNanos < 0
                ? scheduler.pause(POLL).thenCompose(_ -> read(next, request, deadline, giveUpNanos))
                : CompletableFuture.failedStage(failure));
  }

  private boolean mayPass(Throwable why) {
    return why instanceof RefusedException refused
        && (refused.refusal() instanceof Refusal.ShardUnavailable
            || refused.refusal() instanceof Refusal.Precondition
            || (ownWillDo && refused.refusal() instanceof Refusal.Internal));
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
