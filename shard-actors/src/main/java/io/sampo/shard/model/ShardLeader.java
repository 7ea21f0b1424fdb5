package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;

/**
 * The replica that was last elected to order a shard's writes.
 *
 * @param epoch the catalog index of the election; 0 if there has been none
 */
public record ShardLeader(PeerId peer, long epoch) {

  public static final ShardLeader NONE = new ShardLeader(new PeerId(0), 0);

  public boolean isOn(PeerId other) {
    return epoch > 0 && peer.equals(other);
  }
}
