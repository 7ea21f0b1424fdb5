package io.sampo.cluster.access;

import io.sampo.storage.model.UsageAccount;
import io.sampo.storage.shard.UsageSums;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * What clients pass before they are heard, and who takes note of them.
 *
 * @param keys one of which they show
 * @param existence for tokens that hold as long as some point is there
 * @param tls makes an engine for each connection; empty = connections are not encrypted
 * @param audit takes note of all that is asked for, but for health
 * @param reportsUsage whether answers tell what a request took
 */
public record Entrance(
    ApiKeys keys,
    Existence existence,
    Optional<Supplier<SSLEngine>> tls,
    AuditLog audit,
    boolean reportsUsage) {
  /** For everybody. */
  public static final Entrance OPEN = of(ApiKeys.NONE);

  /** With keys alone. */
  public static Entrance of(ApiKeys keys) {
    return new Entrance(
        keys,
        (_, _) -> CompletableFuture.completedFuture(false),
        Optional.empty(),
        AuditLog.NONE,
        false);
  }

  /** Judges a client, as {@link ApiKeys#judge} does. */
  public CompletionStage<Verdict> judge(Optional<String> apiKey, Optional<String> authorization) {
    return keys.judge(apiKey, authorization, existence);
  }

  /** One for a request; {@code null} where answers tell no usage. */
  public @Nullable UsageAccount newAccount() {
    return reportsUsage ? new UsageSums() : null;
  }
}
