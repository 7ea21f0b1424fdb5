package io.sampo.grpc.error;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.StreamIdleTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps exceptions to gRPC statuses. */
public final class Statuses {
  private static final Logger LOG = LoggerFactory.getLogger(Statuses.class);

  private Statuses() {}

  /** Returns the status for a failure. An unexpected exception is logged and becomes INTERNAL. */
  public static Ending of(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> of(e.getCause());
      case RefusedException e -> new Ending(status(e.refusal()), metadata(e.refusal()));
      case BadCall e -> new Ending(Status.INVALID_ARGUMENT.withDescription(e.text()));
      case GrpcServiceException e -> new Ending(e.status());
      case InvalidProtocolBufferException e ->
          new Ending(
              Status.INTERNAL.withDescription(
                  "failed to decode Protobuf message: " + e.getMessage()));
      case EntityStreamSizeException e ->
          new Ending(
              Status.RESOURCE_EXHAUSTED.withDescription(
                  "the message is larger than the limit of " + e.limit() + " bytes"));
      case StreamIdleTimeoutException _ ->
          new Ending(
              Status.DEADLINE_EXCEEDED.withDescription("the rest of the message did not arrive"));
      default -> {
        LOG.error("A gRPC call failed with an unexpected error", failure);
        yield new Ending(status(new Refusal.Internal(String.valueOf(failure.getMessage()))));
      }
    };
  }

  /** Returns the gRPC status for a rejected request. */
  public static Status status(Refusal refusal) {
    var code =
        switch (refusal) {
          case Refusal.BadInput _, Refusal.BadRequest _, Refusal.Inference _ ->
              Status.INVALID_ARGUMENT;
          case Refusal.ChecksumMismatch _ -> Status.DATA_LOSS;
          case Refusal.NotFound _ -> Status.NOT_FOUND;
          case Refusal.AlreadyExists _ -> Status.ALREADY_EXISTS;
          case Refusal.Forbidden _ -> Status.PERMISSION_DENIED;
          case Refusal.Locked _, Refusal.Precondition _ -> Status.FAILED_PRECONDITION;
          case Refusal.Standalone _, Refusal.NotImplemented _ -> Status.UNIMPLEMENTED;
          case Refusal.Timeout _ -> Status.DEADLINE_EXCEEDED;
          case Refusal.RateLimited _,
              Refusal.Overloaded _,
              Refusal.TooLarge _,
              Refusal.InsufficientStorage _ ->
              Status.RESOURCE_EXHAUSTED;
          case Refusal.Internal _ -> Status.INTERNAL;
          case Refusal.ShardUnavailable _ -> Status.UNAVAILABLE;
        };
    return code.withDescription(refusal.text());
  }

  private static Map<String, String> metadata(Refusal refusal) {
    if (refusal instanceof Refusal.InsufficientStorage) {
      return Map.of("qdrant-insufficient-storage", "1");
    }
    var seconds = refusal.retryAfterSeconds();
    return seconds.isPresent()
        ? Map.of("retry-after", Long.toString(seconds.getAsLong()))
        : Map.of();
  }
}
