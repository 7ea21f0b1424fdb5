package io.sampo.cluster.api.access;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The access that one request was given. A token can expire or be revoked while its request runs,
 * so a server confirms the grant at three points:
 *
 * <ol>
 *   <li>Before it runs the request, whose body may have taken long: {@link #confirm}.
 *   <li>Before a response with data begins: {@link #confirmAfter}. The acknowledgement of a change
 *       is exempt, because an error would tell the client that nothing has changed.
 *   <li>Before each part of a streamed response: {@link #pass}.
 * </ol>
 *
 * <p>A confirmation authenticates the credentials as for a new request, unless that was done
 * recently. So it covers every kind of wait, and costs a fast request nothing. It fails with an
 * {@link AccessLostException}, or with the failure of the token's lookup. Thread-safe.
 */
public final class Grant {
  /** The grant of a request that needs no credentials. */
  public static final Grant OPEN = new Grant(Rights.ALL, 0, null, () -> 0);

  /** How long a check holds for the start of a request's work or response. */
  public static final Duration FRESH = Duration.ofMillis(100);

  /** How long a check holds within a stream. It is longer, because each check stalls the stream. */
  public static final Duration STREAM_INTERVAL = Duration.ofSeconds(1);

  private final Rights rights;
  private final int client;
  private final @Nullable Supplier<CompletionStage<AuthResult>> authenticate;
  private final LongSupplier nanoClock;
  private volatile long checkedNanos;
  private volatile boolean isDue;

  /** {@code authenticate} is {@code null} if the server needs no credentials. */
  Grant(
      Rights rights,
      int client,
      @Nullable Supplier<CompletionStage<AuthResult>> authenticate,
      LongSupplier nanoClock) {
    this.rights = rights;
    this.client = client;
    this.authenticate = authenticate;
    this.nanoClock = nanoClock;
    checkedNanos = nanoClock.getAsLong();
  }

  public Rights rights() {
    return rights;
  }

  /** Returns a hash of the key or token, which is the same for all if the server needs none. */
  public int client() {
    return client;
  }

  /** Makes the next confirmation check the credentials, however recent the last check is. */
  public void requireCheck() {
    if (authenticate != null) {
      isDue = true;
    }
  }

  /** Completes if the credentials are still valid. */
  public CompletionStage<?> confirm() {
    return confirmed(true, FRESH);
  }

  /** Returns the outcome of {@code work}, be it an error, if the credentials are valid by then. */
  public <T> CompletionStage<T> confirmAfter(CompletionStage<T> work) {
    return authenticate == null
        ? work
        : work.handle((_, _) -> true).thenCompose(_ -> confirm()).thenCompose(_ -> work);
  }

  /** Returns a part of a stream if the credentials are still valid. */
  public <T> CompletionStage<T> pass(T part) {
    return confirmed(part, STREAM_INTERVAL);
  }

  private <T> CompletionStage<T> confirmed(T value, Duration maxAge) {
    if (authenticate == null
        || (!isDue && nanoClock.getAsLong() - checkedNanos < maxAge.toNanos())) {
      return CompletableFuture.completedFuture(value);
    }
    return authenticate
        .get()
        .thenCompose(result ->
            switch (result) {
              case AuthResult.Authenticated _ -> {
                checkedNanos = nanoClock.getAsLong();
                isDue = false;
                yield CompletableFuture.completedFuture(value);
              }
              case AuthResult.Unauthenticated(var text) ->
                  CompletableFuture.failedFuture(new AccessLostException(text, false));
              case AuthResult.Rejected(var text) ->
                  CompletableFuture.failedFuture(new AccessLostException(text, true));
              case AuthResult.LookupFailed(var failure) -> CompletableFuture.failedFuture(failure);
            });
  }
}
