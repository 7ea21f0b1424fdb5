package io.sampo.cluster.operations.diagnostics;

import io.sampo.cluster.data.access.AuditEntry;
import io.sampo.cluster.data.access.AuditLog;
import io.sampo.cluster.data.access.AuditQuery;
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
  /** Limit on concurrent audit searches. Each holds megabytes per peer and may read whole files. */
  private static final int MAX_CONCURRENT_SEARCHES = 2;

  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
  private static final PeerQueries.Type<Request, Response> QUERY =
      new PeerQueries.Type<>(PeerRpcService.AUDIT_SEARCH, Request.class, Response.class);

  private final AuditLog log;
  private final PeerQueries peers;
  private final Executor executor;
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit("audit log searches", MAX_CONCURRENT_SEARCHES);

  record Request(AuditQuery query, long timeoutMillis) {}

  record Response(List<AuditEntry> entries) {}

  public AuditSearch(AuditLog log, PeerQueries peers, Executor executor) {
    this.log = log;
    this.peers = peers;
    this.executor = executor;
    peers.serve(QUERY, request -> limit.run(() -> local(request)));
  }

  CompletionStage<ClusterResult<AuditEntry>> search(AuditQuery query, Duration timeout) {
    var bounded = timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
    var request = new Request(query, bounded.toMillis());
    return limit.run(
        () ->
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

  private static ClusterResult<AuditEntry> merge(
      AuditQuery query, Response local, PeerQueries.Responses<Response> remote) {
    var newestFirst =
        Stream.concat(Stream.of(local), remote.byPeer().values().stream())
            .flatMap(response -> response.entries().stream())
            .sorted(Comparator.comparing(AuditEntry::timestamp).reversed());
    return new ClusterResult<>(query.take(newestFirst), remote.missing());
  }
}
