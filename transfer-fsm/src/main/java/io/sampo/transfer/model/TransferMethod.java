package io.sampo.transfer.model;

import io.sampo.shard.model.ReplicaState;
import java.util.Locale;

/** The shard transfer methods of Qdrant's API. */
public enum TransferMethod {
  STREAM_RECORDS,
  SNAPSHOT,
  WAL_DELTA,
  RESHARDING_STREAM_RECORDS;

  /** Returns the method's name in the REST API. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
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
