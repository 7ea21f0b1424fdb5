package io.sampo.node.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CarrierGuardTest {
  private static final CompletableFuture<Void> ENTERED = new CompletableFuture<>();
  private static final CompletableFuture<Void> RELEASED = new CompletableFuture<>();

  /** Every virtual thread that uses this class keeps its carrier until the release. */
  private static final class Slow {
    static {
      ENTERED.complete(null);
      RELEASED.join();
    }

    static void use() {}
  }

  @Test
  @Timeout(60)
  void aVirtualThreadRunsAlthoughAllCarriersWaitForIt() throws InterruptedException {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    Thread.ofPlatform().start(() -> Slow.use());
    ENTERED.join();
    var pinned =
        Stream.generate(() -> Thread.startVirtualThread(() -> Slow.use()))
            .limit(scheduler.getParallelism() + 1)
            .toList();
    Thread.startVirtualThread(() -> RELEASED.complete(null));

    fillEveryQueue();

    try (var _ = CarrierGuard.start()) {
      for (var thread : pinned) {
        thread.join();
      }
      assertThat(RELEASED).isDone();
    } finally {
      RELEASED.complete(null);
    }
  }

  /** Each thread submits to a queue of its own choice. One that holds a task wakes no carrier. */
  private static void fillEveryQueue() throws InterruptedException {
    for (int i = 0; i < 200; i++) {
      Thread.ofPlatform().start(() -> Thread.startVirtualThread(Thread::onSpinWait)).join();
    }
  }
}
