package io.sampo.http.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.impl.engine.server.ServerTerminationDeadlineReached;
import org.junit.jupiter.api.Test;

class ErrorResponseTest {
  @Test
  void everyRejectionHasItsStatus() {
    assertThat(status(new Rejection.BadInput("x"))).isEqualTo(400);
    assertThat(status(new Rejection.BadRequest("x"))).isEqualTo(400);
    assertThat(status(new Rejection.Inference("x"))).isEqualTo(400);
    assertThat(status(new Rejection.ChecksumMismatch("x", "y"))).isEqualTo(400);
    assertThat(status(new Rejection.Forbidden("x"))).isEqualTo(403);
    assertThat(status(new Rejection.Locked("x"))).isEqualTo(403);
    assertThat(status(new Rejection.NotFound("x"))).isEqualTo(404);
    assertThat(status(new Rejection.Standalone())).isEqualTo(405);
    assertThat(status(new Rejection.Timeout("x", Duration.ofSeconds(1)))).isEqualTo(408);
    assertThat(status(new Rejection.AlreadyExists("x"))).isEqualTo(409);
    assertThat(status(new Rejection.RateLimited("x", Duration.ofSeconds(1)))).isEqualTo(429);
    assertThat(status(new Rejection.Internal("x"))).isEqualTo(500);
    assertThat(status(new Rejection.ConditionNotMet("x"))).isEqualTo(409);
    assertThat(status(new Rejection.Precondition("x"))).isEqualTo(503);
    assertThat(status(new Rejection.Unavailable("x"))).isEqualTo(503);
    assertThat(ErrorResponse.of(new TimeoutException()).status()).isEqualTo(503);
    assertThat(status(new Rejection.NotImplemented("x"))).isEqualTo(501);
    assertThat(status(new Rejection.ShardUnavailable("x"))).isEqualTo(503);
    assertThat(status(new Rejection.InsufficientStorage("x"))).isEqualTo(507);
  }

  private static int status(Rejection rejection) {
    var response = ErrorResponse.of(new CompletionException(new RejectedException(rejection)));
    assertThat(response.text()).isEqualTo(rejection.text());
    return response.status();
  }

  @Test
  void waitsAreRoundedUpToWholeSeconds() {
    assertThat(
            ErrorResponse.of(new Rejection.RateLimited("x", Duration.ofMillis(1)))
                .retryAfterSeconds())
        .hasValue(1);
    assertThat(
            ErrorResponse.of(new Rejection.RateLimited("x", Duration.ofSeconds(3)))
                .retryAfterSeconds())
        .hasValue(3);
    assertThat(ErrorResponse.of(new Rejection.NotFound("x")).retryAfterSeconds()).isEmpty();
  }

  @Test
  void aFullDiskIsNoFaultOfTheServer() {
    var full = new StorageException(new StorageFailure.DiskFull(Path.of("f"), 12));
    assertThat(ErrorResponse.of(full).status()).isEqualTo(507);
    var corrupt = new StorageException(new StorageFailure.Corrupt(Path.of("f"), 3, "bits"));
    assertThat(ErrorResponse.of(corrupt).status()).isEqualTo(500);
  }

  @Test
  void bodyCutOffByAShutdownIsNoFaultOfTheServer() {
    var cutOff = new CompletionException(new ServerTerminationDeadlineReached());
    assertThat(ErrorResponse.of(cutOff).status()).isEqualTo(503);
  }

  @Test
  void bugsAreInternalErrors() {
    var response = ErrorResponse.of(new IllegalStateException("oops"));
    assertThat(response.status()).isEqualTo(500);
    assertThat(response.text()).startsWith("Service internal error: ").contains("oops");
  }

  @Test
  void textThatQuotesTheRequestIsBounded() {
    var error = ErrorResponse.of(Rejection.NotFound.collection("x".repeat(5_000_000)));

    assertThat(error.text()).startsWith("Not found").endsWith("exist!").hasSizeLessThan(8192);
  }
}
