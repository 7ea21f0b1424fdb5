package io.sampo.node.cli.admin;

import io.sampo.node.cli.admin.AdminException.Kind;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster's membership, as reported by one node.
 *
 * @param enabled false for a standalone node, which has no peers
 * @param self the id of the peer that responded
 * @param leader the Raft leader's id, or 0 if none is known
 * @param peers the peer-to-peer URI of each member by id
 * @param stopped true if consensus has stopped on this peer, as it does after its removal
 */
public record Membership(
    boolean enabled, long self, long leader, SortedMap<Long, String> peers, boolean stopped) {
  public Membership {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** Requests {@code GET /cluster}. */
  public static Membership read(RestClient client) {
    var cluster = client.get("/cluster");
    var peers = new TreeMap<Long, String>();
    for (var peer : cluster.path("peers").properties()) {
      peers.put(peerId(peer.getKey()), peer.getValue().path("uri").asText().replaceFirst("/$", ""));
    }
    return new Membership(
        cluster.path("status").asText().equals("enabled"),
        cluster.path("peer_id").asLong(),
        cluster.at("/raft_info/leader").asLong(),
        peers,
        cluster.at("/consensus_thread_status/consensus_thread_status").asText().equals("stopped"));
  }

  private static long peerId(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new AdminException(Kind.BAD_RESPONSE, "The server sent the invalid peer id " + text);
    }
  }
}
