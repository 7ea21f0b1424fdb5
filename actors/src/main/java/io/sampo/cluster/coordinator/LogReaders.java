package io.sampo.cluster.coordinator;

import java.util.Optional;

/** What the peers that read the log understand of it. */
@FunctionalInterface
public interface LogReaders {
  /**
   * A peer, and where it is, that understands less than that {@linkplain
   * io.sampo.cluster.wire.Protocol version}, or has not said yet what it does; empty where all do.
   * Any thread.
   */
  Optional<String> lacks(int protocol);

  /** Nobody but this peer reads the log. */
  static LogReaders alone() {
    return _ -> Optional.empty();
  }
}
