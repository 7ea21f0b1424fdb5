package io.sampo.cluster.raft;

import java.util.UUID;

/**
 * How a Raft member starts: by bootstrapping a group, joining one or restoring its state. Once the
 * member's identity is persisted, every later start resumes from the store, whatever the mode.
 */
public sealed interface RaftStartMode {
  MemberId self();

  /** Returns the cluster id. Every message carries it, and messages with another id are dropped. */
  UUID cluster();

  /** Bootstraps a new group with this member as its only voter. */
  record Bootstrap(MemberId self, UUID cluster) implements RaftStartMode {}

  /**
   * Joins an existing group: waits for the leader's first message, and votes once promoted.
   *
   * @param initial the member that bootstrapped the group
   */
  record Joiner(MemberId self, UUID cluster, MemberId initial) implements RaftStartMode {
    public Joiner {
      if (self.equals(initial)) {
        throw new IllegalArgumentException(self + " cannot join itself");
      }
    }
  }

  /** Resumes the member persisted in the store. Fails if the store is empty. */
  record Restored(MemberId self, UUID cluster) implements RaftStartMode {}
}
