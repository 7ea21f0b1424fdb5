package io.sampo.cluster.control.catalog;

import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies metadata listeners on the thread that applies the Raft log. */
public final class MetadataListenerNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataListenerNotifier.class);

  private MetadataListenerNotifier() {}

  /**
   * Calls every listener, even if one throws. Exceptions are not propagated, because the state is
   * already committed and stored. An exception that reached Raft would stop consensus on this peer,
   * and would do so again after each restart.
   */
  public static <T> void notifyEach(List<Consumer<T>> listeners, T state) {
    for (var listener : listeners) {
      try {
        listener.accept(state);
      } catch (RuntimeException e) {
        LOG.error("A listener failed on a metadata change; the change itself is applied", e);
      }
    }
  }
}
