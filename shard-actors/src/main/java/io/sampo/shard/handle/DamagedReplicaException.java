package io.sampo.shard.handle;

import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Optional;

/** A copy of a replica has failed on a damaged file. Another replica may still have the data. */
public final class DamagedReplicaException extends RejectedException {
  private static final long serialVersionUID = 1L;
  private static final String PREFIX = "a damaged replica cannot be copied: ";

  private final transient ReplicaId replica;
  private final boolean isIndex;

  /** Creates the error; {@code description} names the file. */
  public DamagedReplicaException(ReplicaId replica, String description, boolean isIndex) {
    super(new Rejection.Internal(PREFIX + description));
    this.replica = replica;
    this.isIndex = isIndex;
  }

  /** Recognizes this error from another peer, which sends only its text. */
  public static Optional<String> descriptionIn(Throwable failure) {
    var text = String.valueOf(Futures.cause(failure).getMessage());
    int start = text.indexOf(PREFIX);
    return start < 0 ? Optional.empty() : Optional.of(text.substring(start + PREFIX.length()));
  }

  public ReplicaId replica() {
    return replica;
  }

  /**
   * Returns true if the file is known to be an index, without which the replica can be frozen
   * again.
   */
  public boolean isIndex() {
    return isIndex;
  }
}
