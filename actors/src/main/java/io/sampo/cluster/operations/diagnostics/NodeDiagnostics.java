package io.sampo.cluster.operations.diagnostics;

import io.sampo.cluster.data.access.AuditEntry;
import io.sampo.cluster.data.access.AuditQuery;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

public record NodeDiagnostics(
    MemoryReporter reporter, AuditSearch audit, RuntimeLoggingConfigurator logging)
    implements DiagnosticsApi {
  @Override
  public CompletionStage<ClusterWideResult<ShardComponentMemoryUsage>> memory(String collection) {
    return reporter.report(collection);
  }

  @Override
  public CompletionStage<ClusterWideResult<AuditEntry>> auditEntries(
      AuditQuery query, Duration timeout) {
    return audit.search(query, timeout);
  }
}
