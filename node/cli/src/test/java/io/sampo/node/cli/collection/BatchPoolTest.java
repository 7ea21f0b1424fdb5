package io.sampo.node.cli.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BatchPoolTest {
  private final CompletableFuture<String> slow = new CompletableFuture<>();

  @Test
  void aSlowBatchDelaysLaterResultsButNotLaterBatches() throws Exception {
    try (var pool = new BatchPool<String>("test", 2)) {
      pool.submit(slow::get);
      pool.submit(() -> "second");
      pool.submit(() -> "third");
      assertThat(pool.isDue()).isFalse();

      slow.complete("first");

      assertThat(pool.take()).isEqualTo("first");
      assertThat(pool.take()).isEqualTo("second");
      assertThat(pool.take()).isEqualTo("third");
    }
  }

  @Test
  void aFailureDropsLaterBatchesAndFollowsEarlierResults() throws Exception {
    var failure = new IllegalStateException("rejected");
    try (var pool = new BatchPool<String>("test", 2)) {
      pool.submit(slow::get);
      pool.submit(() -> {
        throw failure;
      });
      pool.submit(() -> "dropped");
      assertThat(pool.isDue()).isTrue();

      slow.complete("first");

      assertThat(pool.take()).isEqualTo("first");
      assertThatThrownBy(pool::take).isSameAs(failure);
      assertThat(pool.isEmpty()).isTrue();
    }
  }
}
