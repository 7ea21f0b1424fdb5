package io.sampo.http.error;

import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.http.error.RequestErrorException.Part;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.OutageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.impl.engine.server.ServerTerminationDeadlineReached;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.stream.IOOperationIncompleteException;
import org.apache.pekko.stream.StreamIdleTimeoutException;
import org.apache.pekko.stream.StreamTcpException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP error response. All failures are mapped to one here.
 *
 * @param retryAfterSeconds value of the {@code Retry-After} header of a 429 or 503, if known
 */
public record ErrorResponse(int status, String text, OptionalLong retryAfterSeconds) {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponse.class);

  /** Length limit of an error message, which may quote the request. */
  private static final int MAX_TEXT_BYTES = 8 * 1024;

  public ErrorResponse {
    text = ErrorTextTruncator.abbreviate(text, MAX_TEXT_BYTES);
  }

  /** Maps a handler's exception to a response. An unexpected exception is a bug and is logged. */
  public static ErrorResponse of(Throwable failure) {
    return switch (failure) {
      case RejectedException rejected -> of(rejected.rejection());
      case RequestErrorException faulty ->
          new ErrorResponse(faulty.status(), faulty.text(), OptionalLong.empty());
      case TooBusyException busy ->
          new ErrorResponse(503, String.valueOf(busy.getMessage()), OptionalLong.of(1));
      case StorageException storage when storage.isDiskFull() -> of(storage.failure().rejection());
      case StorageException storage -> {
        LOG.error("A request failed with a storage error", storage);
        yield of(storage.failure().rejection());
      }
      case StreamIdleTimeoutException _ ->
          new ErrorResponse(408, "The rest of the body did not come", OptionalLong.empty());
      case EntityStreamException broken ->
          of(RequestErrorException.malformed(Part.BODY, broken.info().summary()));
      case StreamTcpException _ ->
          of(new Rejection.BadRequest("the connection closed before the end of the body"));
      case ServerTerminationDeadlineReached _ ->
          new ErrorResponse(
              503, "The node stopped before the end of the body", OptionalLong.empty());
      case IOOperationIncompleteException wrapper when wrapper.getCause() != null ->
          of(wrapper.getCause());
      case CompletionException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
      case ExecutionException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
      case OutageException _, TimeoutException _ -> of(StorageException.rejectionOf(failure));
      default -> {
        LOG.error("A request failed with an unexpected error", failure);
        yield of(new Rejection.Internal(failure.toString()));
      }
    };
  }

  public static ErrorResponse of(Rejection rejection) {
    int status =
        switch (rejection) {
          case Rejection.BadInput _,
              Rejection.BadRequest _,
              Rejection.Inference _,
              Rejection.ChecksumMismatch _ ->
              400;
          case Rejection.Forbidden _, Rejection.Locked _ -> 403;
          case Rejection.NotFound _ -> 404;
          case Rejection.Standalone _ -> 405;
          case Rejection.Timeout _ -> 408;
          case Rejection.AlreadyExists _, Rejection.ConditionNotMet _ -> 409;
          case Rejection.Gone _ -> 410;
          case Rejection.TooLarge _ -> 413;
          case Rejection.RateLimited _, Rejection.Overloaded _ -> 429;
          case Rejection.Internal _ -> 500;
          case Rejection.NotImplemented _ -> 501;
          case Rejection.Unavailable _, Rejection.ShardUnavailable _, Rejection.Precondition _ ->
              503;
          case Rejection.InsufficientStorage _ -> 507;
        };
    return new ErrorResponse(status, rejection.text(), rejection.retryAfterSeconds());
  }
}
