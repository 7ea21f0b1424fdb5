package io.sampo.cluster.api.access;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.shard.InMemoryHardwareUsageCounter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The security and accounting settings shared by the REST and gRPC listeners.
 *
 * @param keys authenticates clients
 * @param keyless limits the clients if there are no keys
 * @param existence checks that the point required by a JWT's {@code value_exists} claim exists
 * @param started delays or fails a request while the node lacks the metadata to serve it
 * @param tls creates an engine per connection; empty means plaintext
 * @param audit records every request except health checks and scrapes
 * @param reportsUsage true if responses include hardware usage
 */
public record ClientSecuritySettings(
    ApiKeyAuthenticator keys,
    KeylessGuard keyless,
    JwtValueExistsClaimValidator existence,
    Supplier<CompletionStage<?>> started,
    Optional<Supplier<SSLEngine>> tls,
    AuditLog audit,
    boolean reportsUsage) {
  /** Settings without authentication, TLS or auditing. */
  public static final ClientSecuritySettings OPEN = of(ApiKeyAuthenticator.NONE);

  /** Returns settings with API keys only. */
  public static ClientSecuritySettings of(ApiKeyAuthenticator keys) {
    return of(keys, KeylessGuard.NONE);
  }

  /** Returns settings without TLS or auditing. */
  public static ClientSecuritySettings of(ApiKeyAuthenticator keys, KeylessGuard keyless) {
    return new ClientSecuritySettings(
        keys,
        keyless,
        (_, _) -> CompletableFuture.completedFuture(false),
        () -> CompletableFuture.completedFuture(null),
        Optional.empty(),
        AuditLog.NONE,
        false);
  }

  /** Authenticates a client by its {@code api-key} or {@code Authorization} header. */
  public CompletionStage<AuthResult> authenticate(Function<String, Optional<String>> headers) {
    return verify(Credentials.secretIn(headers));
  }

  private CompletionStage<AuthResult> verify(Optional<String> secret) {
    return started
        .get()
        .thenCompose(_ -> keys.authenticate(secret, existence))
        .exceptionally(failure -> new AuthResult.LookupFailed(Futures.cause(failure)));
  }

  /** Returns the grant of a request that has just been authenticated with these headers. */
  public Grant grant(
      Rights rights, Function<String, Optional<String>> headers, LongSupplier nanoClock) {
    if (!keys.areRequired()) {
      return Grant.OPEN;
    }
    var secret = Credentials.secretIn(headers);
    return new Grant(rights, secret.hashCode(), () -> verify(secret), nanoClock);
  }

  /** Returns new hardware usage counters for a request; {@code null} if reporting is off. */
  public @Nullable HardwareUsageCounter newAccount() {
    return reportsUsage ? new InMemoryHardwareUsageCounter() : null;
  }
}
