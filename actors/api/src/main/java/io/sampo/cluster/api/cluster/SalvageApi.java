package io.sampo.cluster.api.cluster;

import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets an operator rebuild a damaged shard from what is left of its replicas. Thread-safe. Stages
 * fail with a {@code RejectedException}.
 */
public interface SalvageApi {
  /**
   * The choices of a salvage.
   *
   * @param dryRun only reports what would be lost
   * @param keepUncertain keeps the points that may be deleted, outdated or corrupt
   */
  record Options(boolean dryRun, boolean keepUncertain) {}

  /**
   * The outcome of a salvage. The lists have the first thousand ids, as numbers or strings.
   *
   * @param points those of the rebuilt shard; a dry run counts only the ones in the files
   * @param unnamedPoints the most points that are lost with their ids, or {@code null} if unknown
   * @param lostWalRecords the most writes that are lost, or {@code null} if unknown
   * @param keptIn the folder on the peer with the damaged files, or {@code null} in a dry run
   */
  record SalvageReport(
      long peerId,
      long points,
      long lostPoints,
      List<Object> lostIds,
      @Nullable Long unnamedPoints,
      long uncertainPoints,
      List<Object> uncertainIds,
      @Nullable Long lostWalRecords,
      @Nullable String keptIn) {}

  /**
   * Rebuilds a shard whose last in-sync replica is set aside, and puts it back into service.
   * Rejected if it would lose something while another replica does not respond.
   */
  CompletionStage<SalvageReport> salvage(String collection, ShardId shard, Options options);
}
