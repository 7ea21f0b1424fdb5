package io.sampo.storage.model;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Why a request was refused, with nothing changed unless it says so. {@link #text()} is what
 * clients read; nothing decides by it.
 */
public sealed interface Refusal {
  /** The text for the client, prefix included. */
  String text();

  /** Whether the same request may succeed a little later. */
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
          InsufficientStorage _,
          TooLarge _,
          NotImplemented _ ->
          false;
    };
  }

  /** The delay after which the client should retry, rounded up; empty if none is known. */
  default OptionalLong retryAfterSeconds() {
    if (this instanceof RateLimited(_, var delay)) {
      return OptionalLong.of(delay.plusSeconds(1).minusNanos(1).toSeconds());
    }
    return this instanceof Overloaded ? OptionalLong.of(1) : OptionalLong.empty();
  }

  /** The request makes no sense for these data. */
  record BadInput(String what) implements Refusal {
    @Override
    public String text() {
      return "Wrong input: " + what;
    }
  }

  /** The request makes no sense at all. */
  record BadRequest(String what) implements Refusal {
    @Override
    public String text() {
      return "Bad request: " + what;
    }
  }

  /** An embedding could not be made. */
  record Inference(String what) implements Refusal {
    @Override
    public String text() {
      return what;
    }
  }

  /** A file is not what its checksum says. */
  record ChecksumMismatch(String expected, String actual) implements Refusal {
    @Override
    public String text() {
      return "Checksum mismatch: expected " + expected + ", actual " + actual;
    }
  }

  /** What was asked for is not there. */
  record NotFound(String what) implements Refusal {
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

  /** The name is taken. */
  record AlreadyExists(String what) implements Refusal {
    @Override
    public String text() {
      return "Wrong input: " + what;
    }
  }

  /** The caller may not do that. */
  record Forbidden(String what) implements Refusal {
    @Override
    public String text() {
      return "Forbidden: " + what;
    }
  }

  /** Writes are locked. */
  record Locked(String what) implements Refusal {
    @Override
    public String text() {
      return "Storage locked: " + what;
    }
  }

  /** A cluster operation on a server without a cluster. */
  record Standalone() implements Refusal {
    @Override
    public String text() {
      return "Qdrant is running in standalone mode";
    }
  }

  /** The deadline passed. */
  record Timeout(String operation, Duration after) implements Refusal {
    @Override
    public String text() {
      return "Timeout: Timeout error: Operation '%s' timed out after %ds"
          .formatted(operation, after.toSeconds());
    }
  }

  /** Too many requests. */
  record RateLimited(String what, Duration retryAfter) implements Refusal {
    @Override
    public String text() {
      return "Rate limiting exceeded: " + what;
    }
  }

  /** The node's memory budget is in use; the same request may succeed after a short delay. */
  record Overloaded(String what) implements Refusal {
    @Override
    public String text() {
      return "Overloaded: " + what;
    }
  }

  /** The request can never fit the node's memory budget. */
  record TooLarge(String what) implements Refusal {
    @Override
    public String text() {
      return "Too large: " + what;
    }
  }

  /** Something inside failed. */
  record Internal(String what) implements Refusal {
    @Override
    public String text() {
      return "Service internal error: " + what;
    }
  }

  /** The state does not allow it. */
  record Precondition(String what) implements Refusal {
    @Override
    public String text() {
      return "Pre-condition failure: " + what;
    }
  }

  /** No replica of the shard can answer now. */
  record ShardUnavailable(String what) implements Refusal {
    @Override
    public String text() {
      return "Shard temporarily unavailable: " + what;
    }
  }

  /** Disk or quota is full. */
  record InsufficientStorage(String what) implements Refusal {
    @Override
    public String text() {
      return "Insufficient storage: " + what;
    }
  }

  /** A part of the interface that this version does not serve yet. */
  record NotImplemented(String what) implements Refusal {
    @Override
    public String text() {
      return "Not implemented: " + what + " is not available in this version of Sampo";
    }
  }
}
