package io.sampo.cluster.api.upkeep;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The issues of this node, and the cluster's quotas. Thread-safe. */
public interface UpkeepApi {
  /** Returns the issues that are not resolved. */
  List<Issue> listIssues();

  /**
   * Forgets the recorded issues, and acknowledges possible losses for the whole cluster. An issue
   * reappears if its cause is observed again.
   */
  CompletionStage<Boolean> clearIssues();

  QuotaStatus quotaStatus();

  /** Polls the usage of all peers, and omits slow ones. Empty on a single node. */
  CompletionStage<Map<PeerId, PeerUsage>> peerUsage();

  /** Replaces the quotas of all peers, and completes once this one applies them. */
  CompletionStage<Boolean> setQuotas(QuotaConfig config);
}
