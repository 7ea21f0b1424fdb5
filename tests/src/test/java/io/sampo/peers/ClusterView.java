package io.sampo.peers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One peer's response to {@code GET /cluster}.
 *
 * @param peers URI by peer id
 * @param leader 0 while no leader is known
 * @param role empty until consensus has started
 * @param thread {@code working}, {@code stopped} or {@code stopped_with_err}
 */
public record ClusterView(
    long peerId,
    Map<Long, String> peers,
    long term,
    long commit,
    long leader,
    String role,
    boolean voter,
    String thread) {

  public ClusterView {
    peers = Map.copyOf(peers);
  }

  static ClusterView of(JsonNode result) {
    var peers = new TreeMap<Long, String>();
    result
        .path("peers")
        .forEachEntry((id, peer) -> peers.put(Long.parseLong(id), peer.path("uri").asText()));
    var raft = result.path("raft_info");
    return new ClusterView(
        result.path("peer_id").asLong(),
        peers,
        raft.path("term").asLong(),
        raft.path("commit").asLong(),
        raft.path("leader").asLong(0),
        raft.path("role").asText(""),
        raft.path("is_voter").asBoolean(),
        result.path("consensus_thread_status").path("consensus_thread_status").asText());
  }

  boolean leads() {
    return leader == peerId && leader != 0;
  }

  /** Returns the parts in which peers that agree are equal. */
  List<Object> shared() {
    return List.of(leader, term, commit, peers);
  }
}
