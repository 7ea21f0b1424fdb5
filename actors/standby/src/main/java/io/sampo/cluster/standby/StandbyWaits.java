package io.sampo.cluster.standby;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Blocking waits that fail only with a {@link RejectedException}. */
final class StandbyWaits {
  private StandbyWaits() {}

  static void pause(Scheduler scheduler, Duration time) {
    scheduler.waitFor(time);
    if (Thread.currentThread().isInterrupted()) {
      throw RejectedException.shardUnavailable("this peer is stopping");
    }
  }

  static <T> T await(CompletionStage<T> stage) {
    try {
      return Futures.join(stage);
    } catch (CompletionException e) {
      var cause = Futures.cause(e);
      throw cause instanceof RejectedException rejected
          ? rejected
          : RejectedException.shardUnavailable(cause.toString());
    }
  }
}
