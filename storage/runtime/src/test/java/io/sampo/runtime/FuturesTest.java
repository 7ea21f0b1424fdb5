package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FuturesTest {
  @Test
  void awaitThrowsExpectedExceptionsAndErrorsAsTheyWere() throws Exception {
    assertThat(await(CompletableFuture.completedFuture(7))).isEqualTo(7);
    for (var failure : List.of(new IOException(), new TimeoutException(), new OutOfMemoryError())) {
      assertThatThrownBy(() -> await(CompletableFuture.failedFuture(failure))).isSameAs(failure);
    }
  }

  @Test
  void awaitReportsAnyOtherExceptionAsABug() {
    var failure = new ArithmeticException();

    assertThatThrownBy(() -> await(CompletableFuture.failedFuture(failure)))
        .isInstanceOf(IllegalStateException.class)
        .hasRootCause(failure);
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

  private static int await(Future<Integer> task) throws Exception {
    return Futures.await(task, IOException.class, TimeoutException.class);
  }
}
