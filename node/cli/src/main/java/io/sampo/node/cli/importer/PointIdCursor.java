package io.sampo.node.cli.importer;

import io.sampo.storage.model.PointId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Iterates over a collection's point ids in ascending order, fetching them page by page. */
final class PointIdCursor {
  private final SourcePointReader reader;
  private final Deque<PointId> page = new ArrayDeque<>();
  private @Nullable PointId next;
  private boolean lastPage;

  PointIdCursor(SourcePointReader reader) {
    this.reader = reader;
  }

  /** Returns the current id, or null at the end. */
  @Nullable PointId peek() {
    while (page.isEmpty() && !lastPage) {
      var read = reader.ids(next);
      page.addAll(read.ids());
      next = read.next();
      lastPage = next == null;
    }
    return page.peek();
  }

  /** Returns the current id and advances the cursor. Call {@link #peek} first. */
  PointId take() {
    return page.remove();
  }
}
