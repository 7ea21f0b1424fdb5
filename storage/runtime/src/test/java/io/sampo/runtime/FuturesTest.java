package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FuturesTest {
  @Test
  void onlyATimeoutIsExplained() {
    var error = new IllegalStateException();
    var other = new IOException();
    var late = CompletableFuture.failedFuture(new TimeoutException()).thenApply(value -> value);
    var failed = CompletableFuture.failedFuture(other);

    assertThat(Futures.explainTimeout(late, () -> error).exceptionNow()).isSameAs(error);
    assertThat(Futures.explainTimeout(failed, () -> error).exceptionNow()).isSameAs(other);
  }

  @Test
  void joinUnwrappedLeavesOnlyCheckedExceptionsWrapped() {
    var unchecked = new ArithmeticException();
    var checked = new IOException();

    assertThatThrownBy(() -> Futures.joinUnwrapped(CompletableFuture.failedFuture(unchecked)))
        .isSameAs(unchecked);
    assertThatThrownBy(() -> Futures.joinUnwrapped(CompletableFuture.failedFuture(checked)))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isSameAs(checked);
  }

  @Test
  void resultsKeepTheOrderOfTheStages() {
    var first = new CompletableFuture<Integer>();
    var results = Futures.results(List.of(first, CompletableFuture.completedStage(2)));
    first.complete(1);

    assertThat(results).isCompletedWithValue(List.of(1, 2));
  }

  @Test
  void allWaitsForEveryStageBeforeItFails() {
    var failure = new IOException();
    var slow = new CompletableFuture<Integer>();
    var all = Futures.all(List.of(CompletableFuture.<Integer>failedStage(failure), slow));
    assertThat(all).isNotDone();

    slow.complete(1);
    assertThat(all.exceptionNow()).isSameAs(failure);
  }
}
