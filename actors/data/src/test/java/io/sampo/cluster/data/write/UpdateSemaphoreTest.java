package io.sampo.cluster.data.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class UpdateSemaphoreTest {
  private final UpdateSemaphore permits = new UpdateSemaphore(2, Runnable::run);
  private final List<CompletableFuture<Integer>> begun = new ArrayList<>();

  @Test
  void limitsConcurrentUpdatesAndQueuesTheRestInOrder() {
    var all = new ArrayList<CompletionStage<Integer>>();
    for (int i = 0; i < 4; i++) {
      all.add(change());
    }
    assertThat(begun).hasSize(2);
    begun.get(1).complete(1);
    assertThat(begun).hasSize(3);
    begun.get(0).completeExceptionally(new IllegalStateException("no"));
    assertThat(begun).hasSize(4);
    begun.get(2).complete(2);
    begun.get(3).complete(3);
    assertThat(all.get(1).toCompletableFuture().join()).isEqualTo(1);
    assertThatThrownBy(() -> all.get(0).toCompletableFuture().join()).hasMessageContaining("no");
    assertThat(all.get(3).toCompletableFuture().join()).isEqualTo(3);
    change();
    change();
    assertThat(begun).hasSize(6);
  }

  @Test
  void aCollectionWithoutAPermitGetsOneUpToTwiceTheLimit() {
    List.of("slow", "slow", "slow", "a", "a", "b").forEach(this::change);
    var last = change("d");
    assertThat(begun).hasSize(4);

    begun.get(2).complete(0);
    begun.get(4).complete(7);

    assertThat(last.toCompletableFuture()).isCompletedWithValue(7);
  }

  @Test
  void aFreePermitGoesToTheCollectionThatHoldsFewest() {
    List.of("flood", "other", "flood").forEach(this::change);
    var other = change("other");

    begun.get(1).complete(0);
    begun.get(2).complete(7);

    assertThat(other.toCompletableFuture()).isCompletedWithValue(7);
  }

  @Test
  void aFailedUpdateReleasesItsPermit() {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() ->
              permits
                  .run(
                      "c",
                      () -> {
                        throw new IllegalStateException("at once");
                      })
                  .toCompletableFuture()
                  .join())
          .hasMessageContaining("at once");
    }
    change();
    change();
    assertThat(begun).hasSize(2);
  }

  @Test
  void tooManyThatWaitAreRejected() {
    for (int i = 0; i < UpdateSemaphore.MAX_WAITING + 2; i++) {
      change();
    }
    assertThatThrownBy(() -> change().toCompletableFuture().join())
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("wait for their turn");
    assertThat(List.of(change("d"), change("d")))
        .noneMatch(other -> other.toCompletableFuture().isDone());
  }

  private CompletionStage<Integer> change() {
    return change("c");
  }

  private CompletionStage<Integer> change(String collection) {
    return permits.run(
        collection,
        () -> {
          var change = new CompletableFuture<Integer>();
          begun.add(change);
          return change;
        });
  }
}
