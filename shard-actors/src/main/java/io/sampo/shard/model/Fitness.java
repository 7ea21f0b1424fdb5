package io.sampo.shard.model;

/** How well a peer suits a {@link PeerUse}, best first. */
public enum Fitness {
  FIT,
  /** The peer is used only if no fit one will do. */
  LAST_RESORT,
  UNFIT
}
