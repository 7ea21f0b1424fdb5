package io.sampo.storage.shard;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/**
 * A read cannot continue on the view of a shard that its earlier steps used. Any other view could
 * show other versions of their points, so the whole read must start again, and not only this step.
 */
public final class ViewLostException extends RejectedException {
  private static final long serialVersionUID = 1;

  public ViewLostException() {
    this("a shard could not keep the versions of its points for the whole read");
  }

  /** For a read that must start again for another reason, which is expected to pass. */
  public ViewLostException(String reason) {
    super(new Rejection.ShardUnavailable(reason));
  }

  /** Returns true if this is the cause of a future's failure. */
  public static boolean matches(Throwable failure) {
    return Futures.cause(failure) instanceof ViewLostException;
  }
}
