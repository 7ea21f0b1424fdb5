package io.sampo.cluster.operations.diagnostics;

import io.sampo.cluster.data.access.AuditEntry;
import io.sampo.cluster.data.access.AuditQuery;
import io.sampo.storage.shard.ComponentMemory;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A node's implementation of the diagnostics API. */
public record NodeDiagnostics(MemoryReporter reporter, AuditSearch audit, LogControl logging)
    implements DiagnosticsApi {
  @Override
  public CompletionStage<ClusterResult<ComponentMemory>> memory(String collection) {
    return reporter.report(collection);
  }

  @Override
  public CompletionStage<ClusterResult<AuditEntry>> auditEntries(
      AuditQuery query, Duration timeout) {
    return audit.search(query, timeout);
  }
}
