package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The response to a write, and the replicas to deactivate because of it.
 *
 * @param result the successful response, or {@code null} on error
 * @param rejection the error, if any
 * @param deactivate replicas that missed the write and must stop serving
 */
public record ReplicatedWriteResult(
    @Nullable UpdateResult result,
    Optional<Rejection> rejection,
    List<WriteOutcome.Failed> deactivate) {
  public ReplicatedWriteResult {
    deactivate = List.copyOf(deactivate);
    if ((result == null) == rejection.isEmpty()) {
      throw new IllegalArgumentException("either a result or a refusal");
    }
  }

  /** Returns the peers whose replicas missed the write and must be deactivated. */
  public List<PeerId> failed() {
    return deactivate.stream().map(WriteOutcome::peer).toList();
  }
}
