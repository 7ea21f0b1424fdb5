package io.sampo.storage.model;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The error of a rejected request. Nothing has changed unless the error says so. {@link #text()} is
 * for clients only; code must branch on the type.
 */
public sealed interface Rejection {
  /** When a failed request may succeed. */
  enum Retry {
    NEVER,
    LATER,
    /** On another replica. */
    ELSEWHERE,
    LATER_OR_ELSEWHERE
  }

  /**
   * The properties of each type of error. The names, in lower case, are part of the peer protocol.
   */
  enum Kind {
    BAD_INPUT("Wrong input: ", Retry.NEVER),
    BAD_REQUEST("Bad request: ", Retry.NEVER),
    INFERENCE("", Retry.NEVER),
    CHECKSUM_MISMATCH("Checksum mismatch: ", Retry.NEVER),
    NOT_FOUND("Not found: ", Retry.NEVER),
    ALREADY_EXISTS("Wrong input: ", Retry.NEVER),
    FORBIDDEN("Forbidden: ", Retry.NEVER),
    LOCKED("Storage locked: ", Retry.NEVER),
    STANDALONE("", Retry.NEVER),
    TIMEOUT("Timeout: ", Retry.LATER_OR_ELSEWHERE),
    RATE_LIMITED("Rate limiting exceeded: ", Retry.LATER),
    OVERLOADED("Overloaded: ", Retry.LATER_OR_ELSEWHERE),
    TOO_LARGE("Too large: ", Retry.NEVER),
    INTERNAL("Service internal error: ", Retry.LATER_OR_ELSEWHERE),
    UNAVAILABLE("Service unavailable: ", Retry.LATER_OR_ELSEWHERE),
    PRECONDITION("Pre-condition failure: ", Retry.ELSEWHERE),
    CONDITION_NOT_MET("Condition not met: ", Retry.NEVER),
    GONE("Gone: ", Retry.NEVER),
    SHARD_UNAVAILABLE("Shard temporarily unavailable: ", Retry.LATER_OR_ELSEWHERE),
    INSUFFICIENT_STORAGE("Insufficient storage: ", Retry.ELSEWHERE),
    NOT_IMPLEMENTED("Not implemented: ", Retry.NEVER);

    private final String prefix;
    private final Retry retry;

    Kind(String prefix, Retry retry) {
      this.prefix = prefix;
      this.retry = retry;
    }

    /** Returns an error of this kind, or empty if the kind has other fields than a message. */
    public Optional<Rejection> withMessage(String what) {
      return Optional.ofNullable(
          switch (this) {
            case BAD_INPUT -> new BadInput(what);
            case BAD_REQUEST -> new BadRequest(what);
            case INFERENCE -> new Inference(what);
            case NOT_FOUND -> new NotFound(what);
            case ALREADY_EXISTS -> new AlreadyExists(what);
            case FORBIDDEN -> new Forbidden(what);
            case LOCKED -> new Locked(what);
            case OVERLOADED -> new Overloaded(what);
            case TOO_LARGE -> new TooLarge(what);
            case INTERNAL -> new Internal(what);
            case UNAVAILABLE -> new Unavailable(what);
            case PRECONDITION -> new Precondition(what);
            case CONDITION_NOT_MET -> new ConditionNotMet(what);
            case GONE -> new Gone(what);
            case SHARD_UNAVAILABLE -> new ShardUnavailable(what);
            case INSUFFICIENT_STORAGE -> new InsufficientStorage(what);
            case NOT_IMPLEMENTED -> new NotImplemented(what);
            case CHECKSUM_MISMATCH, STANDALONE, TIMEOUT, RATE_LIMITED -> null;
          });
    }
  }

  /** Returns the message without its prefix. */
  String what();

  default Kind kind() {
    return switch (this) {
      case BadInput _ -> Kind.BAD_INPUT;
      case BadRequest _ -> Kind.BAD_REQUEST;
      case Inference _ -> Kind.INFERENCE;
      case ChecksumMismatch _ -> Kind.CHECKSUM_MISMATCH;
      case NotFound _ -> Kind.NOT_FOUND;
      case AlreadyExists _ -> Kind.ALREADY_EXISTS;
      case Forbidden _ -> Kind.FORBIDDEN;
      case Locked _ -> Kind.LOCKED;
      case Standalone _ -> Kind.STANDALONE;
      case Timeout _ -> Kind.TIMEOUT;
      case RateLimited _ -> Kind.RATE_LIMITED;
      case Overloaded _ -> Kind.OVERLOADED;
      case TooLarge _ -> Kind.TOO_LARGE;
      case Internal _ -> Kind.INTERNAL;
      case Unavailable _ -> Kind.UNAVAILABLE;
      case Precondition _ -> Kind.PRECONDITION;
      case ConditionNotMet _ -> Kind.CONDITION_NOT_MET;
      case Gone _ -> Kind.GONE;
      case ShardUnavailable _ -> Kind.SHARD_UNAVAILABLE;
      case InsufficientStorage _ -> Kind.INSUFFICIENT_STORAGE;
      case NotImplemented _ -> Kind.NOT_IMPLEMENTED;
    };
  }

  /** Returns the message for the client. */
  default String text() {
    return kind().prefix + what();
  }

  /** Returns the same error with its subject, such as a shard, in front of its message. */
  default Rejection about(String subject) {
    return kind().withMessage(subject + ": " + what()).orElse(this);
  }

  /** Returns true if a retry of the same request may succeed. */
  default boolean isTransient() {
    return kind().retry == Retry.LATER || kind().retry == Retry.LATER_OR_ELSEWHERE;
  }

  /** Returns true if another replica may succeed where one has failed with this error. */
  default boolean isRetryableElsewhere() {
    return kind().retry == Retry.ELSEWHERE || kind().retry == Retry.LATER_OR_ELSEWHERE;
  }

  /** Returns the delay before a retry, rounded up to seconds, or empty if none is known. */
  default OptionalLong retryAfterSeconds() {
    if (this instanceof RateLimited(_, var delay)) {
      return OptionalLong.of(delay.plusSeconds(1).minusNanos(1).toSeconds());
    }
    return this instanceof Overloaded ? OptionalLong.of(1) : OptionalLong.empty();
  }

  /** The request is invalid for this collection or its data. */
  record BadInput(String what) implements Rejection {}

  /** The request is invalid regardless of the data. */
  record BadRequest(String what) implements Rejection {}

  /** Computing an embedding failed. */
  record Inference(String what) implements Rejection {}

  /** A file does not match its checksum. */
  record ChecksumMismatch(String expected, String actual) implements Rejection {
    @Override
    public String what() {
      return "expected " + expected + ", actual " + actual;
    }
  }

  record NotFound(String what) implements Rejection {
    public static NotFound collection(String name) {
      return new NotFound("Collection `" + name + "` doesn't exist!");
    }

    public static NotFound point(PointId id) {
      return new NotFound("No point with id " + id + " found");
    }
  }

  /** A resource with this name already exists. */
  record AlreadyExists(String what) implements Rejection {}

  /** The caller lacks the permission. */
  record Forbidden(String what) implements Rejection {}

  /** Writes are locked. */
  record Locked(String what) implements Rejection {}

  /** The error for a cluster operation on a server that is not in a cluster. */
  record Standalone() implements Rejection {
    @Override
    public String what() {
      return "Qdrant is running in standalone mode";
    }
  }

  /** The error for an operation that did not finish within its timeout, {@code after}. */
  record Timeout(String operation, Duration after) implements Rejection {
    @Override
    public String what() {
      return "Timeout error: Operation '%s' timed out after %ds"
          .formatted(operation, after.toSeconds());
    }
  }

  /** A rate limit is exceeded. */
  record RateLimited(String what, Duration retryAfter) implements Rejection {}

  /** The node is temporarily short of memory; the same request may succeed after a short delay. */
  record Overloaded(String what) implements Rejection {}

  /** The request can never fit the node's memory budget. */
  record TooLarge(String what) implements Rejection {}

  /**
   * A bug or a damaged file, or one of the few errors that Qdrant's clients expect as status 500.
   */
  record Internal(String what) implements Rejection {}

  /**
   * A peer, a replica or an outside server has failed to respond. Unlike after {@link
   * ShardUnavailable}, a write may have taken effect, so the node does not repeat it by itself.
   */
  record Unavailable(String what) implements Rejection {}

  /** The current state does not allow the operation. */
  record Precondition(String what) implements Rejection {
    /** Returns the error of a request for a replica that this peer does not have. */
    public static Precondition noLocalReplica(ShardId shard) {
      return new Precondition("no local replica of shard " + shard);
    }
  }

  /** A conditional update changed no point, and its client asked for an error in that case. */
  record ConditionNotMet(String what) implements Rejection {}

  /** Changes that follow a cursor can no longer be read. */
  record Gone(String what) implements Rejection {}

  /** No replica of the shard is available. */
  record ShardUnavailable(String what) implements Rejection {
    /** Returns the error of a request that needs a disk which is known to hang. */
    public static ShardUnavailable hungDisk(PeerId peer) {
      return new ShardUnavailable("the disk of peer " + peer + " hangs");
    }
  }

  /** The disk is full or a quota is exceeded. */
  record InsufficientStorage(String what) implements Rejection {}

  /** The request uses an API feature that this version does not implement. */
  record NotImplemented(String what) implements Rejection {
    @Override
    public String text() {
      return Rejection.super.text() + " is not available in this version of Sampo";
    }
  }
}
