package io.sampo.shard.port;

/** Truncates the part of a replica's WAL that is already flushed to segments. */
public interface WalTruncator {
  /** Asynchronously drops all events up to and including the sequence number. */
  void truncate(String persistenceId, long toSequenceNumber);
}
