package io.sampo.cluster.data.admission;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.storage.model.Filter;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Reports the unindexed fields by which a slow read has filtered as issues. */
public record SlowReadStep(IssueRegistry issues, LongSupplier nanoTime) implements AdmissionStep {
  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    long start = nanoTime.getAsLong();
    return next.read(read).whenComplete((_, _) -> report(read.entry(), read.stages(), start));
  }

  private void report(CollectionEntry entry, List<Filter> stages, long start) {
    if (issues.isSlow(nanoTime.getAsLong() - start)) {
      stages.forEach(
          filter -> issues.add(entry.name(), StrictMode.missing(entry.indexes(), filter)));
    }
  }
}
