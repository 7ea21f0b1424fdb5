package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.cluster.TransferProgress;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of a shard transfer or a resharding. {@code amount} is empty if only the elapsed
 * time is known.
 */
public record TransferOrReshardingProgress(Duration elapsed, Optional<Amount> amount) {
  public enum Unit {
    POINTS,
    BYTES
  }

  /** The completed and the total amount of work. Both numbers may be estimates. */
  public record Amount(Unit unit, long done, long total) {
    public Amount {
      done = Math.clamp(done, 0, total);
    }
  }

  public static TransferOrReshardingProgress of(TransferProgress transfer) {
    return new TransferOrReshardingProgress(
        transfer.took(),
        transfer
            .records()
            .map(points -> new Amount(Unit.POINTS, points.done(), points.all()))
            .or(
                () ->
                    transfer
                        .files()
                        .filter(files -> files.ofBytes() > 0)
                        .map(files -> new Amount(Unit.BYTES, files.bytes(), files.ofBytes()))));
  }

  /** Extrapolates the remaining time from the average rate so far. */
  public Optional<Duration> remaining() {
    return amount
        .filter(work -> work.done() > 0)
        .map(work -> elapsed.multipliedBy(work.total() - work.done()).dividedBy(work.done()));
  }
}
