package io.sampo.shard.model;

import io.sampo.storage.model.Rejection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a client's update, which all its attempts share. The receiving peer numbers its
 * requests, unless the client has sent an idempotency key.
 *
 * @param origin identifies the process that numbered the request, or is one half of the key's hash
 * @param number the request's number in that process, or the other half
 * @param finishedBelow the process will not retry any request with a lower number
 * @param fingerprint a hash of the update if the client sent a key; otherwise {@code null}
 */
public record RequestId(long origin, long number, long finishedBelow, @Nullable Long fingerprint) {

  public static final Rejection KEY_REUSED =
      new Rejection.BadRequest("The idempotency key was already used for a different update");

  public boolean hasKey() {
    return fingerprint != null;
  }

  /** Returns false if a client has used one key for two different updates. */
  public boolean hasSameUpdate(RequestId other) {
    return Objects.equals(fingerprint, other.fingerprint);
  }

  /** Returns true if both ids stem from the same request or key. */
  public boolean matches(RequestId other) {
    return number == other.number && origin == other.origin;
  }
}
