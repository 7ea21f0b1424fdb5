package io.sampo.cluster.data.write;

import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;

/**
 * Enforces {@link RequestHeaders#requiresChange}: a conditional update that changed no point fails.
 * Its other errors have other types, so that a client never takes them for a failed condition.
 */
final class ChangeRequirement {
  private ChangeRequirement() {}

  /** Returns the result of the update at {@code index}, or throws if it missed the requirement. */
  static UpdateResult check(
      List<UpdateRequest> updates, int index, UpdateOptions options, UpdateResult result) {
    if (!options.context().headers().requiresChange() || !updates.get(index).hasCondition()) {
      return result;
    }
    var changed = result.changed();
    if (changed == null) {
      throw RejectedException.unavailable(
          describe(updates, index, "was accepted, but it is unknown whether it changed a point"));
    }
    if (changed == 0) {
      throw new RejectedException(
          new Rejection.ConditionNotMet(describe(updates, index, "changed no point")));
    }
    return result;
  }

  private static String describe(List<UpdateRequest> updates, int index, String outcome) {
    return updates.size() == 1
        ? "the update " + outcome
        : "operations[%d] %s. Earlier operations of the batch were applied, and later ones were not"
            .formatted(index, outcome);
  }
}
