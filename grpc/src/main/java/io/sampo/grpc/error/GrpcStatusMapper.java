package io.sampo.grpc.error;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.sampo.cluster.api.access.AccessLostException;
import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.OutageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.StreamIdleTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public final class GrpcStatusMapper {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcStatusMapper.class);

  private GrpcStatusMapper() {}

  /** Returns the status for a failure. An unexpected exception is logged and becomes INTERNAL. */
  public static ErrorTrailers of(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> of(e.getCause());
      case RejectedException e -> new ErrorTrailers(status(e.rejection()), metadata(e.rejection()));
      case StorageException e -> {
        if (!e.isDiskFull()) {
          LOG.error("A gRPC call failed with a storage error", e);
        }
        yield of(new RejectedException(e.failure().rejection()));
      }
      case TooBusyException e ->
          new ErrorTrailers(Status.UNAVAILABLE.withDescription(e.getMessage()));
      case AccessLostException e ->
          new ErrorTrailers(
              (e.isForbidden() ? Status.PERMISSION_DENIED : Status.UNAUTHENTICATED)
                  .withDescription(e.getMessage()));
      case InvalidArgumentException e ->
          new ErrorTrailers(Status.INVALID_ARGUMENT.withDescription(e.text()));
      case GrpcServiceException e -> new ErrorTrailers(e.status());
      // Protobuf tells this case from a malformed message only by its text.
      case InvalidProtocolBufferException e
          when String.valueOf(e.getMessage()).contains("levels of nesting") ->
          new ErrorTrailers(
              Status.INVALID_ARGUMENT.withDescription(
                  "the message exceeds the limit of 100 levels of nesting"));
      case InvalidProtocolBufferException e ->
          new ErrorTrailers(
              Status.INTERNAL.withDescription(
                  "failed to decode Protobuf message: " + e.getMessage()));
      case EntityStreamSizeException e ->
          new ErrorTrailers(
              Status.RESOURCE_EXHAUSTED.withDescription(
                  "the message is larger than the limit of " + e.limit() + " bytes"));
      case StreamIdleTimeoutException _ ->
          new ErrorTrailers(
              Status.DEADLINE_EXCEEDED.withDescription("the rest of the message did not arrive"));
      case OutageException _, TimeoutException _ ->
          new ErrorTrailers(status(StorageException.rejectionOf(failure)));
      default -> {
        LOG.error("A gRPC call failed with an unexpected error", failure);
        yield new ErrorTrailers(
            status(new Rejection.Internal(String.valueOf(failure.getMessage()))));
      }
    };
  }

  public static Status status(Rejection rejection) {
    var code =
        switch (rejection) {
          case Rejection.BadInput _, Rejection.BadRequest _, Rejection.Inference _ ->
              Status.INVALID_ARGUMENT;
          case Rejection.ChecksumMismatch _ -> Status.DATA_LOSS;
          case Rejection.NotFound _ -> Status.NOT_FOUND;
          case Rejection.AlreadyExists _ -> Status.ALREADY_EXISTS;
          case Rejection.Forbidden _ -> Status.PERMISSION_DENIED;
          case Rejection.Locked _, Rejection.ConditionNotMet _ -> Status.FAILED_PRECONDITION;
          case Rejection.Standalone _, Rejection.NotImplemented _ -> Status.UNIMPLEMENTED;
          case Rejection.Timeout _ -> Status.DEADLINE_EXCEEDED;
          case Rejection.RateLimited _,
              Rejection.Overloaded _,
              Rejection.TooLarge _,
              Rejection.InsufficientStorage _ ->
              Status.RESOURCE_EXHAUSTED;
          case Rejection.Gone _ -> Status.OUT_OF_RANGE;
          case Rejection.Internal _ -> Status.INTERNAL;
          case Rejection.Unavailable _, Rejection.ShardUnavailable _, Rejection.Precondition _ ->
              Status.UNAVAILABLE;
        };
    return code.withDescription(rejection.text());
  }

  private static Map<String, String> metadata(Rejection rejection) {
    if (rejection instanceof Rejection.InsufficientStorage) {
      return Map.of("qdrant-insufficient-storage", "1");
    }
    var seconds = rejection.retryAfterSeconds();
    return seconds.isPresent()
        ? Map.of("retry-after", Long.toString(seconds.getAsLong()))
        : Map.of();
  }
}
