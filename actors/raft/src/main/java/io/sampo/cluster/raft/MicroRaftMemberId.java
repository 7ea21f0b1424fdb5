package io.sampo.cluster.raft;

import io.microraft.RaftEndpoint;

/** A member id as a MicroRaft endpoint. It omits the address, so that addresses can change. */
record MicroRaftMemberId(MemberId member) implements RaftEndpoint {
  @Override
  public Object getId() {
    return member;
  }

  static MemberId member(RaftEndpoint endpoint) {
    return ((MicroRaftMemberId) endpoint).member;
  }

  /** Returns the number that encodes an endpoint. */
  static long number(RaftEndpoint endpoint) {
    return member(endpoint).value();
  }

  static RaftEndpoint of(long number) {
    return new MicroRaftMemberId(new MemberId(number));
  }
}
