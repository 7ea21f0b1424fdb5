package io.sampo.node.importer;

import io.sampo.storage.model.PointId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Iterates over the ids of a reader in ascending order. */
final class IdCursor {
  private final PointReader reader;
  private final Deque<PointId> page = new ArrayDeque<>();
  private @Nullable PointId next;
  private boolean lastPage;

  IdCursor(PointReader reader) {
    this.reader = reader;
  }

  /** Returns the current id, or null at the end. */
  @Nullable PointId peek() throws ImportException, InterruptedException {
    while (page.isEmpty() && !lastPage) {
      var read = reader.ids(next);
      page.addAll(read.ids());
      next = read.next();
      lastPage = next == null;
    }
    return page.peek();
  }

  /** Moves past the id that {@link #peek} returned, and returns it. */
  PointId take() {
    return page.remove();
  }
}
