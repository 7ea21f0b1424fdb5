package io.sampo.cluster.control.consensus;

import io.microraft.RaftEndpoint;

/**
 * Adapts a member id to MicroRaft's endpoint type. It holds no address, so a member's address can
 * change.
 */
record Endpoint(MemberId member) implements RaftEndpoint {
  @Override
  public Object getId() {
    return member;
  }

  static MemberId member(RaftEndpoint endpoint) {
    return ((Endpoint) endpoint).member;
  }
}
