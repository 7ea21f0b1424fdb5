package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview.Unit;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of a shard transfer or a resharding. {@code amount} is empty if only the elapsed
 * time is known.
 */
record TransferOrReshardingProgress(Duration elapsed, Optional<Amount> amount) {

  /** The completed and the total amount of work. Both numbers may be estimates. */
  record Amount(Unit unit, long done, long total) {
    Amount {
      done = Math.clamp(done, 0, total);
    }
  }

  static TransferOrReshardingProgress of(TransferProgress transfer) {
    return new TransferOrReshardingProgress(
        transfer.took(),
        transfer
            .records()
            .map(points -> new Amount(Unit.POINTS, points.done(), points.all()))
            .or(() ->
                transfer
                    .files()
                    .filter(files -> files.ofBytes() > 0)
                    .map(files -> new Amount(Unit.BYTES, files.bytes(), files.ofBytes()))));
  }

  /** Extrapolates the remaining time from the average rate so far. */
  Optional<Duration> remaining() {
    return amount
        .filter(work -> work.done() > 0)
        .map(work -> elapsed.multipliedBy(work.total() - work.done()).dividedBy(work.done()));
  }

  /** Describes the progress for clients. */
  CollectionOverview.Progress describe() {
    return new CollectionOverview.Progress(
        elapsed.toMillis() / 1e3,
        amount.map(Amount::unit).orElse(null),
        amount.map(Amount::done).orElse(null),
        amount.map(Amount::total).orElse(null),
        remaining().map(rest -> rest.toMillis() / 1e3).orElse(null));
  }
}
