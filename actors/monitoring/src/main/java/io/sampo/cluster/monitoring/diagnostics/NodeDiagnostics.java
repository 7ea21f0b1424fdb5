package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.data.recall.RecallSampler;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

public record NodeDiagnostics(
    MemoryReporter reporter,
    AuditSearch audit,
    RecallSampler sampler,
    RuntimeLoggingConfigurator logging)
    implements DiagnosticsApi {
  @Override
  public CompletionStage<ClusterWideResult<ShardComponentMemoryUsage>> memory(String collection) {
    return reporter.report(collection);
  }

  @Override
  public List<RecallReport> recall(String collection) {
    return sampler.report(collection);
  }

  @Override
  public CompletionStage<ClusterWideResult<AuditEntry>> auditEntries(
      AuditQuery query, Duration timeout) {
    return audit.search(query, timeout);
  }
}
