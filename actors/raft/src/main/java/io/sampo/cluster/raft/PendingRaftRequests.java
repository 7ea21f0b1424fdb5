package io.sampo.cluster.raft;

import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.MismatchingRaftGroupMembersCommitIndexException;
import io.microraft.exception.NotLeaderException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.runtime.Futures;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tracks the group's pending requests so that a restart or shutdown can fail them. Thread-safe. */
final class PendingRaftRequests {
  private final Set<PendingRequest<?>> open = new ConcurrentSkipListSet<>();
  private final AtomicLong submitted = new AtomicLong();
  private volatile boolean closed;

  /**
   * A pending Raft request, numbered in submission order. {@code begun} is true once MicroRaft has
   * accepted the request, which may then take effect.
   */
  record PendingRequest<T>(long number, CompletableFuture<T> response, AtomicBoolean begun)
      implements Comparable<PendingRequest<?>> {
    @Override
    public int compareTo(PendingRequest<?> other) {
      return Long.compare(number, other.number);
    }
  }

  <T> PendingRequest<T> ask() {
    var request =
        new PendingRequest<T>(
            submitted.incrementAndGet(), new CompletableFuture<>(), new AtomicBoolean());
    open.add(request);
    if (closed) {
      fail(request, stopped());
    }
    return request;
  }

  private static ConsensusException stopped() {
    return new ConsensusException(Kind.NOT_NOW, "the member has stopped");
  }

  <T> void complete(PendingRequest<T> request, @Nullable T response) {
    open.remove(request);
    request.response.complete(response);
  }

  void fail(PendingRequest<?> request, ConsensusException failure) {
    open.remove(request);
    request.response.completeExceptionally(failure);
  }

  /** Fails all requests in flight with an unknown outcome. */
  void failStarted() {
    for (var request : open) {
      if (request.begun.get()) {
        fail(request, new ConsensusException(Kind.UNKNOWN, "the member stopped meanwhile"));
      }
    }
  }

  /** Fails all pending requests and all later ones. */
  void close() {
    closed = true;
    for (var request : open) {
      fail(request, stopped());
    }
  }

  /**
   * Converts a MicroRaft error to a ConsensusException. {@code atOnce} is true if the operation is
   * known to have had no effect.
   */
  static ConsensusException failure(Throwable e, boolean atOnce) {
    var cause = Futures.cause(e);
    if (cause instanceof ConsensusException known) {
      return known;
    }
    var kind = atOnce ? kindOfRejection(cause) : Kind.UNKNOWN;
    return new ConsensusException(kind, text(cause));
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
