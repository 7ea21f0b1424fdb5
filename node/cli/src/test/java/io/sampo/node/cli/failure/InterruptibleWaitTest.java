package io.sampo.node.cli.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InterruptibleWaitTest {
  @Test
  void throwsUncheckedExceptionsAndErrorsAsTheyWere() {
    assertThat(InterruptibleWait.resultOf(CompletableFuture.completedFuture(7))).isEqualTo(7);
    for (var failure : List.<Throwable>of(new ArithmeticException(), new OutOfMemoryError())) {
      assertThatThrownBy(() -> InterruptibleWait.resultOf(CompletableFuture.failedFuture(failure)))
          .isSameAs(failure);
    }
  }

  @Test
  void reportsACheckedExceptionAsABug() {
    var failure = new IOException();

    assertThatThrownBy(() -> InterruptibleWait.resultOf(CompletableFuture.failedFuture(failure)))
        .isInstanceOf(IllegalStateException.class)
        .hasRootCause(failure);
  }
}
