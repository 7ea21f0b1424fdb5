package io.sampo.grpc.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the connections of a server that it is about to stop. Thread-safe. */
final class ShutdownNotice {
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean isGiven;

  void give() {
    isGiven = true;
    listeners.forEach(Runnable::run);
  }

  boolean isGiven() {
    return isGiven;
  }

  /** The listener is not called for a notice that was given earlier. */
  void subscribe(Runnable listener) {
    listeners.add(listener);
  }

  void unsubscribe(Runnable listener) {
    listeners.remove(listener);
  }
}
