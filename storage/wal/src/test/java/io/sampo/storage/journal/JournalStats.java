package io.sampo.storage.journal;

import java.util.LongSummaryStatistics;

/** Records what a journal reports, for assertions. Thread-safe. */
final class JournalStats implements JournalListener {
  private final LongSummaryStatistics forceNanos = new LongSummaryStatistics();
  private final LongSummaryStatistics groupWrites = new LongSummaryStatistics();
  private long events;
  private long bytes;
  private long historyBytes;

  @Override
  public synchronized void forced(long nanos) {
    forceNanos.accept(nanos);
  }

  @Override
  public synchronized void committed(int writes, int eventCount, long byteCount) {
    groupWrites.accept(writes);
    events += eventCount;
    bytes += byteCount;
  }

  @Override
  public synchronized void historyRetained(long byteCount) {
    historyBytes = byteCount;
  }

  synchronized LongSummaryStatistics forceNanos() {
    return copy(forceNanos);
  }

  /** The number of atomic writes in each group commit. */
  synchronized LongSummaryStatistics groupWrites() {
    return copy(groupWrites);
  }

  synchronized long events() {
    return events;
  }

  synchronized long bytes() {
    return bytes;
  }

  synchronized long historyBytes() {
    return historyBytes;
  }

  private static LongSummaryStatistics copy(LongSummaryStatistics of) {
    return new LongSummaryStatistics(of.getCount(), of.getMin(), of.getMax(), of.getSum());
  }
}
