package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.shard.ShardReadRequest;
import java.util.Map;

/**
 * The wire names of the records that implement sealed interfaces. A record travels under its simple
 * name, unless it is listed here. A name never changes, so a renamed record is added to the list.
 */
final class WireTypeNames {
  private static final Map<Class<?>, String> RENAMED =
      Map.ofEntries(
          Map.entry(FeedRequest.ReadStamps.class, "ReadFeedStamps"),
          Map.entry(ReadRequest.GetStats.class, "Figures"),
          Map.entry(ReadRequest.GetVisibility.class, "HowVisible"),
          Map.entry(ReplicationRequest.AwaitCatalog.class, "Know"),
          Map.entry(ReplicationRequest.GetVersions.class, "Hold"),
          Map.entry(ReplicationRequest.PointCopy.class, "TakeOver"),
          Map.entry(ReplicationRequest.PointJoin.class, "Join"),
          Map.entry(ReplicationRequest.ReadWal.class, "Lacking"),
          Map.entry(ShardReadRequest.ComputeDigest.class, "DigestOfAll"),
          Map.entry(ShardReadRequest.EvaluateFormula.class, "Evaluate"),
          Map.entry(ShardReadRequest.LoadContent.class, "Complete"),
          Map.entry(ShardReadRequest.MatchingIds.class, "Resolve"),
          Map.entry(ShardReadRequest.OrderedScrollRead.class, "Ordered"),
          Map.entry(ShardReadRequest.ReadPointStates.class, "StatesAmong"),
          Map.entry(ShardReadRequest.Search.class, "Find"),
          Map.entry(ShardReadRequest.SearchText.class, "Ranked"),
          Map.entry(ShardResponse.Downloaded.class, "Come"),
          Map.entry(ShardResponse.Flag.class, "Reached"),
          Map.entry(ShardResponse.Manifest.class, "Frozen"),
          Map.entry(ShardResponse.Rejected.class, "Refused"),
          Map.entry(ShardResponse.Stats.class, "Figured"),
          Map.entry(ShardResponse.Versions.class, "Held"),
          Map.entry(ShardResponse.WalDelta.class, "Offered"),
          Map.entry(TransferRequest.GetProgress.class, "FilesHere"));

  private WireTypeNames() {}

  static String of(Class<?> kind) {
    return RENAMED.getOrDefault(kind, kind.getSimpleName());
  }
}
