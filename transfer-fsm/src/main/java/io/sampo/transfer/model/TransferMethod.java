package io.sampo.transfer.model;

import io.sampo.shard.model.ReplicaState;

/** The shard transfer methods of Qdrant's API. */
public enum TransferMethod {
  STREAM_RECORDS("stream_records"),
  SNAPSHOT("snapshot"),
  WAL_DELTA("wal_delta"),
  RESHARDING_STREAM_RECORDS("resharding_stream_records");

  private final String label;

  TransferMethod(String label) {
    this.label = label;
  }

  /** Returns the method's name in the REST API. */
  public String label() {
    return label;
  }

  /** Returns the state of the target replica while data is copied to it. */
  public ReplicaState targetState() {
    return switch (this) {
      case STREAM_RECORDS -> ReplicaState.PARTIAL;
      case SNAPSHOT, WAL_DELTA -> ReplicaState.RECOVERY;
      case RESHARDING_STREAM_RECORDS -> ReplicaState.RESHARDING;
    };
  }
}
