package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.WriteHeaders;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Enforces {@link WriteOptions#requireChange}: a conditional update that changed no point fails.
 * Its other errors have other types, so that a client never takes them for a failed condition.
 *
 * @param peersCountChanges whether every peer reports {@link UpdateResult#changed}
 */
record ChangeRequirement(BooleanSupplier peersCountChanges) {

  /** Rejects a request whose outcome could not be checked. Call it before anything is written. */
  void checkSupported(List<UpdateRequest> updates, WriteOptions options) {
    if (options.requireChange()
        && updates.stream().anyMatch(UpdateRequest::hasCondition)
        && !peersCountChanges.getAsBoolean()) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "the header "
                  + WriteHeaders.REQUIRE_CHANGE
                  + " needs version 0.3.0 on all peers, but one runs an earlier version or has not"
                  + " been reached yet. Nothing was written"));
    }
  }

  /** Returns the result of the update at {@code index}, or throws if it missed the requirement. */
  UpdateResult check(
      List<UpdateRequest> updates, int index, WriteOptions options, UpdateResult result) {
    if (!options.requireChange() || !updates.get(index).hasCondition()) {
      return result;
    }
    var changed = result.changed();
    if (changed == null) {
      throw new RejectedException(
          new Rejection.Internal(
              describe(
                  updates, index, "was accepted, but it is unknown whether it changed a point")));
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
