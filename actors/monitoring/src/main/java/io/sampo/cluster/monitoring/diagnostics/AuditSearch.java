package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Searches the audit logs of all peers and merges the entries, newest first. Thread-safe. */
public final class AuditSearch {
  /**
   * The maximum number of concurrent audit log searches. Each search buffers megabytes of results
   * per peer and may scan whole files.
   */
  private static final int MAX_CONCURRENT_SEARCHES = 2;

  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
  private static final PeerCall<Request, Response> QUERY =
      PeerCall.json(PeerRpcService.AUDIT_SEARCH, Request.class, Response.class);

  private final AuditLog log;
  private final PeerClient peers;
  private final Executor executor;
  private final ConcurrentTaskLimiter limit =
      new ConcurrentTaskLimiter("audit log searches", MAX_CONCURRENT_SEARCHES);

  record Request(AuditQuery query, long timeoutMillis) {}

  record Response(List<AuditEntry> entries) {}

  public AuditSearch(AuditLog log, PeerClient peers, Executor executor) {
    this.log = log;
    this.peers = peers;
    this.executor = executor;
    peers.serve(QUERY, request -> limit.run(() -> local(request)));
  }

  CompletionStage<ClusterWideResult<AuditEntry>> search(AuditQuery query, Duration timeout) {
    var bounded = timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
    var request = new Request(query, bounded.toMillis());
    return limit.run(() ->
        local(request)
            .thenCombine(
                peers.askOthers(QUERY, request, bounded),
                (local, remote) -> merge(query, local, remote)));
  }

  private CompletionStage<Response> local(Request request) {
    var deadline = Deadline.in("Audit log search", Duration.ofMillis(request.timeoutMillis()));
    return CompletableFuture.supplyAsync(
        () -> new Response(log.search(request.query(), deadline)), executor);
  }

  private static ClusterWideResult<AuditEntry> merge(
      AuditQuery query, Response local, PeerClient.Responses<Response> remote) {
    var newestFirst =
        Stream.concat(Stream.of(local), remote.byPeer().values().stream())
            .flatMap(response -> response.entries().stream())
            .sorted(Comparator.comparing(AuditEntry::timestamp).reversed());
    return new ClusterWideResult<>(query.take(newestFirst), remote.missing());
  }
}
