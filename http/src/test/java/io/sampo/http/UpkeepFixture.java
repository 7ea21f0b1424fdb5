package io.sampo.http;

import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.PeerQuotaChecker;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Quota and issue services for a node without data. */
final class UpkeepFixture {
  private UpkeepFixture() {}

  static QuotaAndIssueServices upkeep() {
    var kept = new AtomicReference<@Nullable String>();
    var store =
        new NodeQuotaEnforcer.Store() {
          @Override
          public Optional<String> read() {
            return Optional.ofNullable(kept.get());
          }

          @Override
          public CompletionStage<Boolean> write(String json) {
            kept.set(json);
            return CompletableFuture.completedFuture(true);
          }
        };
    var quotas =
        new NodeQuotaEnforcer(
            QuotaConfig.NONE, store, () -> ResourceUsage.UNKNOWN, System::nanoTime);
    return new QuotaAndIssueServices(
        quotas,
        new PeerQuotaChecker(
            quotas, () -> CompletableFuture.completedFuture(Map.of()), System::nanoTime),
        new IssueRegistry(
            () -> CatalogState.EMPTY,
            _ -> Optional.empty(),
            InstantSource.system(),
            Duration.ofSeconds(1)));
  }
}
