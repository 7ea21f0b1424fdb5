package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;

public sealed interface WriteOutcome {
  PeerId peer();

  /** The replica logged the write; the result says whether it is also applied. */
  record Done(PeerId peer, UpdateResult result) implements WriteOutcome {}

  /** The replica logged the write but rejected some or all of it, e.g. for a missing point. */
  record Rejected(PeerId peer, Rejection rejection) implements WriteOutcome {}

  /** The write failed, and the replica may or may not have logged it. */
  record Failed(PeerId peer, Rejection rejection) implements WriteOutcome {}

  /**
   * The peer rejected the write, because the replica that sent it has been deactivated and may not
   * act as leader.
   */
  record Outdated(PeerId peer, Rejection rejection) implements WriteOutcome {}
}
