package io.sampo.http.error;

import io.sampo.cluster.access.ClientText;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.stream.StreamIdleTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP error response. All errors are mapped to status codes here.
 *
 * @param retryAfterSeconds value of the {@code Retry-After} header of a 429 or 503, if known
 */
public record ErrorAnswer(int status, String text, OptionalLong retryAfterSeconds) {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorAnswer.class);

  /** An error may quote the request, and must not grow with it. */
  private static final int MAX_TEXT_BYTES = 8 * 1024;

  public ErrorAnswer {
    text = ClientText.abbreviate(text, MAX_TEXT_BYTES);
  }

  /** Maps a handler's exception to a response. An unexpected exception is a bug and is logged. */
  public static ErrorAnswer of(Throwable failure) {
    return switch (failure) {
      case RefusedException refused -> of(refused.refusal());
      case RequestFaultException faulty -> of(faulty.fault());
      case StorageException storage -> {
        LOG.error("a request failed at the disk", storage);
        yield of(refusal(storage.failure()));
      }
      case StreamIdleTimeoutException _ ->
          new ErrorAnswer(408, "The rest of the body did not come", OptionalLong.empty());
      case EntityStreamException broken ->
          of(new RequestFault.Malformed(RequestFault.Part.BODY, broken.info().summary()));
      case CompletionException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
      case ExecutionException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
      default -> {
        LOG.error("a request failed for a reason that is not the client's", failure);
        yield of(new Refusal.Internal(failure.toString()));
      }
    };
  }

  public static ErrorAnswer of(RequestFault fault) {
    int status =
        switch (fault) {
          case RequestFault.Malformed _, RequestFault.BodyTooLarge _, RequestFault.BodyOverflow _ ->
              400;
          case RequestFault.BodyWithoutKey _ -> 413;
          case RequestFault.UnknownEncoding _, RequestFault.NotAsEncoded _ -> 415;
          case RequestFault.Invalid _ -> 422;
          case RequestFault.TooBusy _ -> 503;
        };
    var retryAfter =
        fault instanceof RequestFault.TooBusy ? OptionalLong.of(1) : OptionalLong.empty();
    return new ErrorAnswer(status, fault.text(), retryAfter);
  }

  public static ErrorAnswer of(Refusal refusal) {
    int status =
        switch (refusal) {
          case Refusal.BadInput _,
              Refusal.BadRequest _,
              Refusal.Inference _,
              Refusal.ChecksumMismatch _ ->
              400;
          case Refusal.Forbidden _, Refusal.Locked _ -> 403;
          case Refusal.NotFound _ -> 404;
          case Refusal.Standalone _ -> 405;
          case Refusal.Timeout _ -> 408;
          case Refusal.AlreadyExists _ -> 409;
          case Refusal.TooLarge _ -> 413;
          case Refusal.RateLimited _, Refusal.Overloaded _ -> 429;
          case Refusal.Internal _, Refusal.Precondition _ -> 500;
          case Refusal.NotImplemented _ -> 501;
          case Refusal.ShardUnavailable _ -> 503;
          case Refusal.InsufficientStorage _ -> 507;
        };
    return new ErrorAnswer(status, refusal.text(), refusal.retryAfterSeconds());
  }

  private static Refusal refusal(StorageFailure failure) {
    return switch (failure) {
      case StorageFailure.DiskFull _ -> new Refusal.InsufficientStorage(failure.describe());
      case StorageFailure.Corrupt _, StorageFailure.Lost _ ->
          new Refusal.Internal(failure.describe());
    };
  }
}
