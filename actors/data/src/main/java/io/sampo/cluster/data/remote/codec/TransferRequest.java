package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.model.StepResult;
import java.util.List;
import java.util.Optional;

/** A request that moves a replica's files to another peer, or its points to another shard. */
public sealed interface TransferRequest<R> extends ShardRequest<R> {
  /** A request that runs one bounded step of long work. The caller repeats it until done. */
  sealed interface Step extends TransferRequest<StepResult> {}

  /** Downloads the files of the replica on peer {@code source}. */
  record TakeFiles(long source, long transfer) implements Step {}

  /**
   * Sends the points that match a filter to shard {@code into} on peer {@code to}.
   *
   * @param filter encoded by {@link ShardCodec#writeFilter}
   */
  record SendChosen(long transfer, int into, long to, String filter) implements Step {}

  /** Migrates points to the shards that own them after a resharding. */
  record GivePoints(long resharding) implements Step {}

  /** Deletes the points that belong to other shards. */
  record Clean() implements Step {}

  /**
   * Merges points from another shard into the replica, by their version stamps.
   *
   * @param lastDrop the last deletion of a vector that the points reflect
   */
  record Merge(
      List<ReplicatedPoint> points, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lastDrop)
      implements TransferRequest<Void> {}

  /** Pins the replica's current files for a transfer or a backup, and returns their manifest. */
  record Freeze(long transfer) implements TransferRequest<byte[]> {}

  /** Releases the point-in-time copy of a replica's files that {@link Freeze} created. */
  record Release(long transfer) implements TransferRequest<Void> {}

  /** Requests the progress of the replica's file download, if one is running. */
  record GetProgress() implements TransferRequest<Optional<FileTransferProgress>> {}
}
