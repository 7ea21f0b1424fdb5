package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.SealedTypeIntrospector;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.remote.codec.WireTypeNames;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes management requests from peers: stats, replica sync, transfer and resharding steps.
 * They get their own executor, so that they do not queue behind searches.
 */
public final class ManagementRequestClassifier {
  private static final Set<String> KINDS =
      Stream.of(
              ReplicationRequest.class,
              TransferRequest.class,
              ReadRequest.GetStats.class,
              ReadRequest.GetVisibility.class)
          .flatMap(SealedTypeIntrospector::records)
          .filter(
              kind -> kind != ReplicationRequest.Write.class && kind != TransferRequest.Merge.class)
          .map(WireTypeNames::of)
          .collect(Collectors.toUnmodifiableSet());

  private static final String WITHDRAW = WireTypeNames.of(ReplicationRequest.Withdraw.class);

  private ManagementRequestClassifier() {}

  /** Returns true for the request that must be answered even if every pool waits for the disk. */
  static boolean isWithdrawal(byte[] request) {
    return ShardCodec.kindOfRequest(request).filter(WITHDRAW::equals).isPresent();
  }

  /** Returns true for a stats, transfer or resharding request. Cheap enough for the event loop. */
  public static boolean matches(byte[] request) {
    return ShardCodec.kindOfRequest(request).filter(KINDS::contains).isPresent();
  }
}
