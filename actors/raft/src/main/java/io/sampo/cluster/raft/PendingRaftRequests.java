package io.sampo.cluster.raft;

import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.MismatchingRaftGroupMembersCommitIndexException;
import io.microraft.exception.NotLeaderException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.runtime.Futures;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Tracks the group's pending requests so that a restart or shutdown can fail them. Thread-safe. */
final class PendingRaftRequests {
  private static final String STOPPED = "the member has stopped";

  /** In the order of submission, so that a simulation fails them in the same order in each run. */
  private final Set<PendingRequest<?>> open = Collections.synchronizedSet(new LinkedHashSet<>());

  private volatile boolean closed;

  /** {@code begun} is true once MicroRaft has accepted the request, which may then take effect. */
  record PendingRequest<T>(CompletableFuture<T> response, AtomicBoolean begun) {
    void complete(@Nullable T result) {
      response.complete(result);
    }

    void fail(Kind kind, String reason) {
      response.completeExceptionally(new ConsensusException(kind, reason));
    }

    /** Takes over MicroRaft's outcome. {@code atOnce} is true if a failure has had no effect. */
    void settle(@Nullable T result, @Nullable Throwable error, boolean atOnce) {
      var cause = error == null ? null : Futures.cause(error);
      if (cause == null || cause instanceof ConsensusException) {
        Futures.complete(response, result, cause);
      } else {
        fail(atOnce ? kindOfRejection(cause) : Kind.UNKNOWN, text(cause));
      }
    }
  }

  <T> PendingRequest<T> ask() {
    var request = new PendingRequest<T>(new CompletableFuture<>(), new AtomicBoolean());
    open.add(request);
    request.response.whenComplete((_, _) -> open.remove(request));
    if (closed) {
      request.fail(Kind.NOT_NOW, STOPPED);
    }
    return request;
  }

  /** Fails all requests in flight with an unknown outcome. */
  void failStarted() {
    for (var request : List.copyOf(open)) {
      if (request.begun.get()) {
        request.fail(Kind.UNKNOWN, "the member stopped meanwhile");
      }
    }
  }

  /** Fails all pending requests and all later ones. */
  void close() {
    closed = true;
    List.copyOf(open).forEach(request -> request.fail(Kind.NOT_NOW, STOPPED));
  }

  private static Kind kindOfRejection(Throwable cause) {
    return switch (cause) {
      case NotLeaderException _ -> Kind.NOT_LEADER;
      case CannotReplicateException _ -> Kind.NOT_NOW;
      case MismatchingRaftGroupMembersCommitIndexException _ -> Kind.NOT_NOW;
      case IllegalArgumentException _ -> Kind.REFUSED;
      // log full, or a membership change is in progress
      case IllegalStateException _ -> Kind.NOT_NOW;
      default -> Kind.UNKNOWN;
    };
  }

  private static String text(Throwable cause) {
    return switch (cause) {
      case NotLeaderException e ->
          e.getLeader() == null ? "no leader is known" : "the leader is " + e.getLeader().getId();
      case CannotReplicateException _ -> "the leader cannot take it now";
      default -> String.valueOf(cause);
    };
  }
}
