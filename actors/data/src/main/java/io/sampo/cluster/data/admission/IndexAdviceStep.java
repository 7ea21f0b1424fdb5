package io.sampo.cluster.data.admission;

import io.sampo.cluster.data.strict.IndexAdvice;
import java.util.concurrent.CompletionStage;

/** Adds the payload indexes that a read lacks to its profile. */
public final class IndexAdviceStep implements AdmissionStep {
  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    var indexes = read.entry().indexes();
    var stages = read.stages();
    read.options().context().profile().advise(() -> IndexAdvice.of(indexes, stages));
    return next.read(read);
  }
}
