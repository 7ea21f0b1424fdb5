package io.sampo.cluster.control.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVectorSummary;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON messages for join and status requests between peers. */
public final class MembershipMessages {

  static final PeerCall<JoinRequest, JoinReply> JOIN =
      PeerCall.of(
          PeerRpcService.JOIN,
          CatalogCodec.peerCodec(JoinRequest.class),
          CatalogCodec.peerCodec(JoinReply.class));

  public static final PeerCall<StatusRequest, StatusReport> STATUS =
      PeerCall.of(
          PeerRpcService.STATUS,
          CatalogCodec.peerCodec(StatusRequest.class),
          CatalogCodec.peerCodec(StatusReport.class));

  private MembershipMessages() {}

  /**
   * A request to join the cluster or to update the peer's address.
   *
   * @param member its previous Raft member id, or null if it has no log
   * @param token an idempotency key, equal in all retries of one request. With {@code member}, it
   *     is the id of the process.
   * @param protocol the peer's protocol version
   * @param cluster the id of the cluster that it means, or null if any will do
   * @param replicas those on its disk; null with {@code member}
   * @param forked true if its volume has another history of this cluster's metadata
   */
  public record JoinRequest(
      long peer,
      String uri,
      String version,
      @Nullable Long member,
      UUID token,
      int protocol,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UUID cluster,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<StoredReplica> replicas,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean forked) {}

  /**
   * The response to a join request.
   *
   * @param refusal the reason for rejection, or null if the other fields are valid
   * @param member the assigned Raft member id
   * @param leader the member that will replicate the log to the peer
   * @param hasReplicas true if a replica on the peer's disk is assigned to it.
   * @param ancestors those of the cluster's {@link Lineage}
   * @param lost see {@link JoinDecision.Admit}
   * @param altered likewise
   */
  record JoinReply(
      @Nullable String refusal,
      long member,
      long leader,
      UUID cluster,
      PeerRegistry peers,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean hasReplicas,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Lineage.Ancestor> ancestors,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<ReplicaId> lost,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<ReplicaId> altered) {
    static JoinReply reject(String reason) {
      return new JoinReply(reason, 0, 0, new UUID(0, 0), PeerRegistry.NONE, null, null, null, null);
    }
  }

  /**
   * A request for another peer's status.
   *
   * @param asker the sender's Raft member id
   * @param loadsOnly true if only the size and search load of replicas are needed
   */
  public record StatusRequest(
      long asker,
      int detailsLevel,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean loadsOnly) {}

  /**
   * A peer's version, Raft status and replicas by collection, as reported to another peer.
   *
   * @param knowsAsker true if the responder lists the requester as a member
   * @param newestLife the requester's highest {@linkplain MemberId join number}; -1 if unknown
   * @param askerMayVote true if the requester is removed, but Raft may still count its vote
   * @param activity grows with the reads and writes of its replicas
   * @param starting true until the process has first been ready
   */
  public record StatusReport(
      boolean knowsAsker,
      int newestLife,
      String version,
      int term,
      long commit,
      long applied,
      @Nullable Long leader,
      @Nullable String role,
      boolean voter,
      @Nullable String error,
      boolean stopped,
      String lastUpdate,
      Map<String, List<ReplicaReport>> replicas,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean askerMayVote,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long activity,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DiskSpaceReport disk,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean starting) {
    /** Returns true if the responder knows that the requester has been removed. */
    public boolean showsRemovalOf(MemberId asker) {
      return !knowsAsker && newestLife >= asker.joinNumber();
    }
  }

  /**
   * A replica's state and size. {@code searchedBytes} counts the vector bytes that searches have
   * compared.
   */
  public record ReplicaReport(
      int shard,
      String state,
      String status,
      long optimizedPoints,
      long vectorsBytes,
      long payloadsBytes,
      long points,
      long vectors,
      Map<String, Long> vectorsByName,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long searchedBytes,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable VersionVectorSummary history) {}
}
