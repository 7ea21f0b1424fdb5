package io.sampo.storage.shard;

import io.sampo.storage.io.Hold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the local views that a read of several steps has used, until that read ends. Without one, a
 * later step may fail with {@link ViewLostException} after a merge. Thread-safe.
 */
public final class ViewKeeper implements Hold {
  private final @Nullable ViewKeeper parent;

  /** {@code null} once closed. */
  private @Nullable List<Hold> holds = new ArrayList<>();

  public ViewKeeper() {
    this(null);
  }

  private ViewKeeper(@Nullable ViewKeeper parent) {
    this.parent = parent;
  }

  /** Returns the keeper of a part of the read, which may be closed earlier. */
  public ViewKeeper part() {
    var part = new ViewKeeper(this);
    add(part);
    return part;
  }

  /** Takes over a hold, and closes it at once if the read has ended. */
  public void add(Hold hold) {
    synchronized (this) {
      if (holds != null) {
        holds.add(hold);
        return;
      }
    }
    hold.close();
  }

  private synchronized void remove(ViewKeeper part) {
    if (holds != null) {
      holds.remove(part);
    }
  }

  /** Releases the views. Idempotent. */
  @Override
  public void close() {
    List<Hold> released;
    synchronized (this) {
      released = holds;
      holds = null;
    }
    if (released != null) {
      released.forEach(Hold::close);
    }
    if (parent != null) {
      parent.remove(this);
    }
  }
}
