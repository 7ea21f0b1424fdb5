package io.sampo.cluster.data.remote.codec;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kind of work in an encoded shard request, by which a peer chooses its thread. */
public enum RequestLane {
  SEARCH,
  UPSERT,
  /** Points that a resharding moves. */
  MIGRATION,
  /** Must be answered even if every pool waits for the disk. */
  WITHDRAWAL,
  /** Stats, replica sync, and steps of transfers and reshardings. */
  MANAGEMENT,
  OTHER;

  private static final String WITHDRAW =
      SealedTypeIntrospector.nameOf(ReplicationRequest.Withdraw.class);
  private static final Set<String> MANAGING =
      Stream.of(
              ReplicationRequest.class,
              TransferRequest.class,
              ReadRequest.GetStats.class,
              ReadRequest.GetVisibility.class)
          .flatMap(SealedTypeIntrospector::records)
          .filter(
              kind -> kind != ReplicationRequest.Write.class && kind != TransferRequest.Merge.class)
          .map(SealedTypeIntrospector::nameOf)
          .collect(Collectors.toUnmodifiableSet());

  /** Does not decode the request, and so is cheap enough for the event loop. */
  public static RequestLane of(byte[] request) {
    if (SearchCodec.isRequest(request)) {
      return SEARCH;
    }
    if (WriteCodec.isRequest(request)) {
      return UPSERT;
    }
    if (WriteCodec.isMoved(request)) {
      return MIGRATION;
    }
    var name = ShardCodec.nameOfRequest(request);
    if (name.equals(WITHDRAW)) {
      return WITHDRAWAL;
    }
    return MANAGING.contains(name) ? MANAGEMENT : OTHER;
  }
}
