package io.sampo.cluster.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

class BalancerActorTest {
  @Test
  void aRoundThatNeverEndsDoesNotStopTheNext() {
    var rounds = new AtomicInteger();
    var actor =
        BehaviorTestKit.create(
            BalancerActor.create(() -> {
              rounds.incrementAndGet();
              return new CompletableFuture<>();
            }));

    for (int i = 0; i < 2; i++) {
      actor.expectEffectClass(Effect.TimerScheduled.class).send().apply();
      actor.runOne();
    }

    assertThat(rounds).hasValue(2);
  }
}
