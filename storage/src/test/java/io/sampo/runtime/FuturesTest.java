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

  private static int await(Future<Integer> task) throws Exception {
    return Futures.await(task, IOException.class, TimeoutException.class);
  }
}
