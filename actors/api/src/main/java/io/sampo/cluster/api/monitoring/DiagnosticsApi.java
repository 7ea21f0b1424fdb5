package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The services behind the diagnostic endpoints. Thread-safe. */
public interface DiagnosticsApi {
  /** Returns a collection's disk and memory usage, summed over all its replicas. */
  CompletionStage<ClusterWideResult<ShardComponentMemoryUsage>> memory(String collection);

  /** Returns the newest matching audit entries of all peers. Fails if this peer does not audit. */
  CompletionStage<ClusterWideResult<AuditEntry>> auditEntries(AuditQuery query, Duration timeout);

  /** Returns the measured recall of a collection's searches on this peer. */
  List<RecallReport> recall(String collection);

  RuntimeLoggingConfigurator logging();
}
