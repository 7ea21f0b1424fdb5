package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.storage.model.PointId;
import java.util.List;
import java.util.function.Consumer;

/** Warns of the points that an earlier, longer version of the input may have left behind. */
record RemainingPoints(LoadPlan plan, LoadTarget target, Consumer<String> warnings) {
  /**
   * Checks the collection after a whole input was loaded.
   *
   * @param ids the number of different ids in that input
   */
  void report(long ids) {
    try {
      if (plan.hasPoints() && (plan.idColumn() == null ? followLastRow(ids) : areFew(ids))) {
        warnings.accept(
            "points remain that the input lacks; if their rows were removed, --prune deletes them");
      }
    } catch (AdminException e) {
      warnings.accept("cannot check whether points of an earlier load remain: " + e.getMessage());
    }
  }

  /** Points after a break in the ids belong to an input with another {@code --first-id}. */
  private boolean followLastRow(long ids) {
    var next = List.of(PointId.num(plan.firstId() + ids));
    return !target.client().once().lookUp(NullNode.getInstance(), next, false, false).isEmpty();
  }

  /** An input that lacks most of the points is probably meant to add to them or to correct them. */
  private boolean areFew(long ids) {
    long before = plan.present().map(CollectionDefinition::points).orElse(0L);
    long remaining = target.find().map(CollectionDefinition::points).orElse(0L) - ids;
    return !plan.merge() && remaining > 0 && 2 * remaining <= before;
  }
}
