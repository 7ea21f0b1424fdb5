package io.sampo.cluster.api.cluster;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a shard transfer.
 *
 * @param took the time since it started, or since this peer learned of it
 * @param records points transferred and in total; empty if unknown or not a record stream
 * @param files bytes transferred; empty if unknown or not a snapshot transfer
 */
public record TransferProgress(
    Stage stage, Duration took, Optional<Records> records, Optional<FileTransferProgress> files) {
  private static final double MEGABYTE = 1e6;

  public TransferProgress(Stage stage, Duration took, Optional<Records> records) {
    this(stage, took, records, Optional.empty());
  }

  /** The stage of a transfer, labelled as in Qdrant. */
  public enum Stage {
    TRANSFERRING("transferring"),
    SYNCING("syncing queued updates"),
    FINALIZING("finalizing");

    private final String label;

    Stage(String label) {
      this.label = label;
    }
  }

  /**
   * A transfer's progress. {@code done} is the target's point count, and {@code all} is the
   * source's.
   */
  public record Records(long done, long all) {}

  /** Derives a transfer's progress from its method, the target's state and the point counts. */
  public static TransferProgress of(
      TransferMethod method, ReplicaState target, Duration took, Optional<Records> points) {
    if (method != TransferMethod.STREAM_RECORDS) {
      return ofFiles(target, took, Optional.empty());
    }
    boolean hasAll = points.filter(records -> records.done() >= records.all()).isPresent();
    return new TransferProgress(hasAll ? Stage.FINALIZING : Stage.TRANSFERRING, took, points);
  }

  /** Derives a snapshot transfer's progress from the target's state and its file progress. */
  public static TransferProgress ofFiles(
      ReplicaState target, Duration took, Optional<FileTransferProgress> files) {
    return new TransferProgress(
        target == ReplicaState.PARTIAL ? Stage.SYNCING : Stage.TRANSFERRING,
        took,
        Optional.empty(),
        files);
  }

  /** Formats the progress for the {@code comment} field of the cluster info. */
  public String comment() {
    var text = new StringBuilder(stage.label).append(" (").append(seconds(took)).append(')');
    records.ifPresent(of -> {
      text.append(" | Transferring records (%d/%d)".formatted(of.done(), of.all()));
      if (of.done() > 0) {
        long left = Math.max(0, of.all() - of.done());
        var rest = Duration.ofMillis((long) ((double) took.toMillis() / of.done() * left));
        text.append(", ETA: ").append(seconds(rest));
      }
    });
    files.ifPresent(come -> addFiles(text, come));
    return text.toString();
  }

  private void addFiles(StringBuilder text, FileTransferProgress come) {
    if (come.ofBytes() > 0) {
      text.append(
          String.format(
              Locale.ROOT,
              " | Transferring files (%.1f/%.1f MB)",
              come.bytes() / MEGABYTE,
              come.ofBytes() / MEGABYTE));
      if (come.bytes() > 0 && took.isPositive()) {
        double perMilli = (double) come.bytes() / Math.max(1, took.toMillis());
        var rest = Duration.ofMillis((long) ((come.ofBytes() - come.bytes()) / perMilli));
        text.append(String.format(Locale.ROOT, ", %.1f MB/s, ETA: ", perMilli * 1e3 / MEGABYTE))
            .append(seconds(rest));
      }
    }
    come.lastFailure()
        .ifPresent(
            reason -> text.append(" | failed %d times: %s".formatted(come.failures(), reason)));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2fs", time.toMillis() / 1000.0);
  }
}
