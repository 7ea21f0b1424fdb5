package io.sampo.cluster.membership;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.files.FileProgress;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * How far a transfer has come.
 *
 * @param took since it began, or since this peer has known of it
 * @param records those that the target has, of how many; empty where they are not what is copied,
 *     or a peer does not say
 * @param files how much has come of the files that are copied; empty where none are, or the target
 *     does not say
 */
public record TransferProgress(
    Stage stage, Duration took, Optional<Records> records, Optional<FileProgress> files) {
  private static final double MEGABYTE = 1e6;

  /** Of one that copies no files. */
  public TransferProgress(Stage stage, Duration took, Optional<Records> records) {
    this(stage, took, records, Optional.empty());
  }

  /** What goes on, in the reference's words. */
  public enum Stage {
    TRANSFERRING("transferring"),
    SYNCING("syncing queued updates"),
    FINALIZING("finalizing");

    private final String label;

    Stage(String label) {
      this.label = label;
    }
  }

  /** Points at the target, and at the source. */
  public record Records(long done, long all) {}

  /** What is known of a transfer whose target is in that state. */
  static TransferProgress of(
      TransferMethod method, ReplicaState target, Duration took, Optional<Records> points) {
    if (method != TransferMethod.STREAM_RECORDS) {
      return new TransferProgress(
          target == ReplicaState.PARTIAL ? Stage.SYNCING : Stage.TRANSFERRING,
          took,
          Optional.empty());
    }
    boolean hasAll = points.filter(records -> records.done() >= records.all()).isPresent();
    return new TransferProgress(hasAll ? Stage.FINALIZING : Stage.TRANSFERRING, took, points);
  }

  /** What is known of a transfer of files whose target is in that state. */
  static TransferProgress ofFiles(
      ReplicaState target, Duration took, Optional<FileProgress> files) {
    return new TransferProgress(
        target == ReplicaState.PARTIAL ? Stage.SYNCING : Stage.TRANSFERRING,
        took,
        Optional.empty(),
        files);
  }

  /** The text that clients know. */
  public String comment() {
    var text = new StringBuilder(stage.label).append(" (").append(seconds(took)).append(')');
    records.ifPresent(
        of -> {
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

  private void addFiles(StringBuilder text, FileProgress come) {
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
        .ifPresent(why -> text.append(" | failed %d times: %s".formatted(come.failures(), why)));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2fs", time.toMillis() / 1000.0);
  }
}
