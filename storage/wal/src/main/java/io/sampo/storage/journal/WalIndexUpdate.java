package io.sampo.storage.journal;

/** The index update that one WAL record causes. Updates are applied in log order. */
sealed interface WalIndexUpdate {
  String persistenceId();

  /** An event was appended at {@code location}. */
  record Put(String persistenceId, long sequenceNumber, RecordLocation location)
      implements WalIndexUpdate {}

  /** An event was copied to a new location by compaction. */
  record Move(String persistenceId, long sequenceNumber, RecordLocation from, RecordLocation to)
      implements WalIndexUpdate {}

  /**
   * A WAL truncation: one replica's events up to sequence number {@code upTo} are deleted.
   *
   * @param highest the highest sequence number at that time
   * @param keptFrom first deleted event that stays readable; {@code upTo + 1} if none does
   * @param segment the WAL segment that holds the deletion record
   */
  record Delete(String persistenceId, long upTo, long highest, long keptFrom, int segment)
      implements WalIndexUpdate {}
}
