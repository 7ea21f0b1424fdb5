package io.sampo.cluster.data.admission;

import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Enforces strict mode's limits on the size of a collection, and on the vectors that were embedded.
 */
public record SizeLimitStep(CollectionSizeCache sizes) implements AdmissionStep {
  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var strict = update.strict();
    return strict == null
        ? next.update(update)
        : next.updateAfter(update, () -> check(update, strict));
  }

  private CompletionStage<?> check(IncomingUpdate update, StrictMode strict) {
    if (!update.options().originals().isEmpty()) {
      update.requests().forEach(strict::check);
    }
    if (!strict.limitsSizes()) {
      return Admission.PASSED;
    }
    var growth =
        update.requests().stream()
            .map(PointCountAndBytes::of)
            .reduce(PointCountAndBytes.NONE, PointCountAndBytes::plus);
    return growth.equals(PointCountAndBytes.NONE)
        ? Admission.PASSED
        : sizes.admit(update.entry(), strict, growth);
  }

  @Override
  public void evict(UUID collection) {
    sizes.evict(collection);
  }
}
