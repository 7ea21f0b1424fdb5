package io.sampo.http;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.api.upkeep.UpkeepApi;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The quotas and issues of a node without data. */
final class UpkeepFixture implements UpkeepApi {
  private volatile QuotaConfig quotas = QuotaConfig.NONE;

  @Override
  public List<Issue> listIssues() {
    return List.of();
  }

  @Override
  public CompletionStage<Boolean> clearIssues() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public QuotaStatus quotaStatus() {
    return new QuotaStatus(quotas, ResourceUsage.UNKNOWN, null, null);
  }

  @Override
  public CompletionStage<Map<PeerId, PeerUsage>> peerUsage() {
    return CompletableFuture.completedStage(Map.of());
  }

  @Override
  public CompletionStage<Boolean> setQuotas(QuotaConfig config) {
    quotas = config;
    return CompletableFuture.completedStage(true);
  }
}
