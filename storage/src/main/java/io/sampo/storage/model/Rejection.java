package io.sampo.storage.model;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The error of a rejected request. Nothing has changed unless the error says so. {@link #text()} is
 * for clients only; code must branch on the type.
 */
public sealed interface Rejection {
  /** Returns the message for the client, including its prefix. */
  String text();

  /** Returns true if a retry of the same request may succeed. */
  default boolean isTransient() {
    return switch (this) {
      case Timeout _, RateLimited _, Overloaded _, ShardUnavailable _, Internal _ -> true;
      case BadInput _,
          BadRequest _,
          Inference _,
          ChecksumMismatch _,
          NotFound _,
          AlreadyExists _,
          Forbidden _,
          Locked _,
          Standalone _,
          Precondition _,
          ConditionNotMet _,
          Gone _,
          InsufficientStorage _,
          TooLarge _,
          NotImplemented _ ->
          false;
    };
  }

  /** Returns the delay before a retry, rounded up to seconds, or empty if none is known. */
  default OptionalLong retryAfterSeconds() {
    if (this instanceof RateLimited(_, var delay)) {
      return OptionalLong.of(delay.plusSeconds(1).minusNanos(1).toSeconds());
    }
    return this instanceof Overloaded ? OptionalLong.of(1) : OptionalLong.empty();
  }

  /** The request is invalid for this collection or its data. */
  record BadInput(String what) implements Rejection {
    @Override
    public String text() {
      return "Wrong input: " + what;
    }
  }

  /** The request is invalid regardless of the data. */
  record BadRequest(String what) implements Rejection {
    @Override
    public String text() {
      return "Bad request: " + what;
    }
  }

  /** Computing an embedding failed. */
  record Inference(String what) implements Rejection {
    @Override
    public String text() {
      return what;
    }
  }

  /** A file does not match its checksum. */
  record ChecksumMismatch(String expected, String actual) implements Rejection {
    @Override
    public String text() {
      return "Checksum mismatch: expected " + expected + ", actual " + actual;
    }
  }

  record NotFound(String what) implements Rejection {
    @Override
    public String text() {
      return "Not found: " + what;
    }

    public static NotFound collection(String name) {
      return new NotFound("Collection `" + name + "` doesn't exist!");
    }

    public static NotFound point(PointId id) {
      return new NotFound("No point with id " + id + " found");
    }
  }

  /** A resource with this name already exists. */
  record AlreadyExists(String what) implements Rejection {
    @Override
    public String text() {
      return "Wrong input: " + what;
    }
  }

  /** The caller lacks the permission. */
  record Forbidden(String what) implements Rejection {
    @Override
    public String text() {
      return "Forbidden: " + what;
    }
  }

  /** Writes are locked. */
  record Locked(String what) implements Rejection {
    @Override
    public String text() {
      return "Storage locked: " + what;
    }
  }

  /** The error for a cluster operation on a server that is not in a cluster. */
  record Standalone() implements Rejection {
    @Override
    public String text() {
      return "Qdrant is running in standalone mode";
    }
  }

  /** The error for an operation that did not finish within its timeout, {@code after}. */
  record Timeout(String operation, Duration after) implements Rejection {
    @Override
    public String text() {
      return "Timeout: Timeout error: Operation '%s' timed out after %ds"
          .formatted(operation, after.toSeconds());
    }
  }

  /** A rate limit is exceeded. */
  record RateLimited(String what, Duration retryAfter) implements Rejection {
    @Override
    public String text() {
      return "Rate limiting exceeded: " + what;
    }
  }

  /** The node is temporarily short of memory; the same request may succeed after a short delay. */
  record Overloaded(String what) implements Rejection {
    @Override
    public String text() {
      return "Overloaded: " + what;
    }
  }

  /** The request can never fit the node's memory budget. */
  record TooLarge(String what) implements Rejection {
    @Override
    public String text() {
      return "Too large: " + what;
    }
  }

  record Internal(String what) implements Rejection {
    @Override
    public String text() {
      return "Service internal error: " + what;
    }
  }

  /** The current state does not allow the operation. */
  record Precondition(String what) implements Rejection {
    @Override
    public String text() {
      return "Pre-condition failure: " + what;
    }
  }

  /** A conditional update changed no point, and its client asked for an error in that case. */
  record ConditionNotMet(String what) implements Rejection {
    @Override
    public String text() {
      return "Condition not met: " + what;
    }
  }

  /** Changes that follow a cursor can no longer be read. */
  record Gone(String what) implements Rejection {
    @Override
    public String text() {
      return "Gone: " + what;
    }
  }

  /** No replica of the shard is available. */
  record ShardUnavailable(String what) implements Rejection {
    @Override
    public String text() {
      return "Shard temporarily unavailable: " + what;
    }
  }

  /** The disk is full or a quota is exceeded. */
  record InsufficientStorage(String what) implements Rejection {
    @Override
    public String text() {
      return "Insufficient storage: " + what;
    }
  }

  /** The request uses an API feature that this version does not implement. */
  record NotImplemented(String what) implements Rejection {
    @Override
    public String text() {
      return "Not implemented: " + what + " is not available in this version of Sampo";
    }
  }
}
