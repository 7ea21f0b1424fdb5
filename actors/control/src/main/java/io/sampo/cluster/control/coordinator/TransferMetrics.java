package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kamon.metric.Counter;
import kamon.metric.Metric;
import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/** Counts ended transfers by method and outcome, on the peer that hosts the coordinator. */
public final class TransferMetrics {
  private final Metric.Counter ended;

  private enum Outcome {
    FINISHED,
    ABORTED,
    /** The transfer was replaced by one that uses another method between the same peers. */
    REPLACED
  }

  /** Registers the instruments with {@code kamon}, or reuses existing ones. */
  public TransferMetrics(MetricBuilding kamon) {
    ended =
        kamon.counter(
            "sampo_transfers_total",
            "Shard transfers that ended while this peer ran the coordinator.");
    for (var method : TransferMethod.values()) {
      for (var outcome : Outcome.values()) {
        counter(method, outcome); // so that it is reported from zero
      }
    }
  }

  private Counter counter(TransferMethod method, Outcome outcome) {
    var label = outcome.name().toLowerCase(Locale.ROOT);
    return ended.withTags(TagSet.of("method", method.label()).withTag("outcome", label));
  }

  /**
   * Updates the counters for each transfer that ends with one of these events. Called after the
   * events are persisted.
   */
  void count(CatalogState before, List<CatalogEvent> events) {
    for (var event : events) {
      if (event instanceof CatalogEvent.TransferFinished(_, var collection, var number)) {
        transfer(before, collection, number).ifPresent(it -> count(it, Outcome.FINISHED));
      } else if (event instanceof CatalogEvent.TransferAborted(_, var collection, var number)) {
        transfer(before, collection, number)
            .ifPresent(it -> count(it, running(it, events) ? Outcome.REPLACED : Outcome.ABORTED));
      }
    }
  }

  private static Optional<TransferEntry> transfer(
      CatalogState state, String collection, long number) {
    return Optional.ofNullable(state.collections().get(collection))
        .flatMap(entry -> entry.transfer(number));
  }

  private static boolean running(TransferEntry ended, List<CatalogEvent> events) {
    return events.stream()
        .anyMatch(event ->
            event instanceof CatalogEvent.TransferStarted(_, _, var next)
                && next.shard() == ended.shard()
                && next.from() == ended.from()
                && next.to() == ended.to());
  }

  private void count(TransferEntry transfer, Outcome outcome) {
    counter(transfer.method(), outcome).increment();
  }
}
