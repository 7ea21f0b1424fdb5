package io.sampo.cluster.data.admission;

import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Delays the response to an update until its points are searchable. It holds no permit meanwhile.
 */
public record VisibilityStep(WriteVisibilityWaiter waiter) implements AdmissionStep {
  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    return waiter.after(
        update.entry(), update.requests(), update.options().write(), () -> next.update(update));
  }
}
