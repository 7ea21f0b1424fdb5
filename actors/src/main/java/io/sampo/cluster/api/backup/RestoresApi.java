package io.sampo.cluster.api.backup;

import io.sampo.cluster.control.catalog.RestoreEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The progress of restores in the whole cluster. Thread-safe. */
public interface RestoresApi {
  /** A collection's running or last restore. */
  record Status(String collection, RestoreEntry restore) {}

  /** Lists the restores that are running, or have failed and left their collection incomplete. */
  List<Status> list();

  /** Returns a collection's running or last restore, or throws a not-found error. */
  Status get(String collection);

  /** Aborts a collection's running or failed restore. Yields false if it has none. */
  CompletionStage<Boolean> abort(String collection, @Nullable Duration timeout);
}
