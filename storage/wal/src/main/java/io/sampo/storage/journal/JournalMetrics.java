package io.sampo.storage.journal;

import kamon.metric.Counter;
import kamon.metric.Gauge;
import kamon.metric.Histogram;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricBuilding;
import kamon.metric.Timer;

/** The WAL's Kamon instruments. Recording is lock-free and allocation-free. */
public final class JournalMetrics implements JournalListener {
  private final Timer fsync;
  private final Counter commits;
  private final Counter written;
  private final Histogram events;
  private final Gauge history;

  /** Registers the instruments with {@code kamon}, or reuses existing ones. */
  public JournalMetrics(MetricBuilding kamon) {
    fsync = kamon.timer("sampo_journal_fsync_seconds", "Duration of WAL fsyncs.").withoutTags();
    commits =
        kamon.counter("sampo_journal_commits_total", "Group commits of the WAL.").withoutTags();
    var bytes = MeasurementUnit.information().bytes();
    written =
        kamon
            .counter("sampo_journal_written_bytes_total", "Bytes committed to the WAL.", bytes)
            .withoutTags();
    events =
        kamon
            .histogram("sampo_journal_commit_events", "Events per group commit of the WAL.")
            .withoutTags();
    history =
        kamon
            .gauge(
                "sampo_journal_history_bytes",
                "Size of the truncated WAL that is retained for replicas to catch up.",
                bytes)
            .withoutTags();
  }

  @Override
  public void forced(long nanos) {
    fsync.record(nanos);
  }

  @Override
  public void committed(int writes, int eventCount, long bytes) {
    commits.increment();
    written.increment(bytes);
    events.record(eventCount);
  }

  @Override
  public void historyRetained(long bytes) {
    history.update((double) bytes);
  }
}
