package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.write.RepetitionExemption;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An update, or a batch of them, on its way through the admission.
 *
 * @param strict {@code null} if strict mode is off
 */
public record IncomingUpdate(
    CollectionEntry entry,
    @Nullable StrictMode strict,
    List<UpdateRequest> requests,
    UpdateOptions options,
    RepetitionExemption exemption,
    Writer writer) {

  /** Runs admitted updates. */
  public interface Writer {
    CompletionStage<List<UpdateResult>> write(List<UpdateRequest> requests, UpdateOptions options);
  }

  /** Returns the collection's own limit on the memory of a peer that takes its updates. */
  Optional<Long> maxResidentMemoryPercent() {
    return Optional.ofNullable(strict).map(StrictMode::maxResidentMemoryPercent);
  }

  IncomingUpdate withEmbedded(List<UpdateRequest> embedded) {
    return new IncomingUpdate(
        entry, strict, embedded, options.withOriginals(requests), exemption, writer);
  }
}
