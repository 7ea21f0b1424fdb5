package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.upkeep.UpkeepApi;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Bundles a node's quota checks and issue registry. */
public record QuotaAndIssueServices(
    NodeQuotaEnforcer quotas,
    PeerQuotaChecker peers,
    IssueRegistry issues,
    MetadataCommandClient commands)
    implements UpkeepApi {

  @Override
  public List<Issue> listIssues() {
    return issues.list();
  }

  @Override
  public CompletionStage<Boolean> clearIssues() {
    CompletionStage<Boolean> done = CompletableFuture.completedFuture(true);
    for (var loss : issues.clear()) {
      done = done.thenCompose(_ -> commands.execute(loss.acknowledge(), null)).thenApply(_ -> true);
    }
    return done;
  }

  @Override
  public QuotaStatus quotaStatus() {
    return quotas.status();
  }

  @Override
  public CompletionStage<Map<PeerId, PeerUsage>> peerUsage() {
    return peers.all();
  }

  @Override
  public CompletionStage<Boolean> setQuotas(QuotaConfig config) {
    return commands.execute(NodeQuotaEnforcer.change(config), null);
  }
}
