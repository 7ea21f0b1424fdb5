package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.storage.model.PointId;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Warns of the points that an earlier, longer version of the input may have left behind. */
record RemainingPoints(LoadPlan plan, LoadTarget target, Consumer<String> warnings) {
  private static final int MAX_LISTED_IDS = 50;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  /**
   * Checks the collection after a whole input was loaded.
   *
   * @param ids the number of different ids in that input
   */
  void report(long ids) throws InterruptedException {
    if (!plan.hasPoints()) {
      return;
    }
    try {
      if (plan.idColumn() == null) {
        reportAfterLastRow(plan.firstId() + ids);
      } else if (!plan.merge()) {
        reportOtherIds(ids);
      }
    } catch (AdminException e) {
      warnings.accept("cannot check whether points of an earlier load remain: " + e.getMessage());
    }
  }

  /**
   * Warns of the points whose ids directly follow the last row's number. Points after a break in
   * the ids are ignored, because they belong to an input with another {@code --first-id}.
   */
  private void reportAfterLastRow(long next) throws AdminException, InterruptedException {
    int limit = plan.collection().pagePoints(MAX_LISTED_IDS);
    var client = target.client().once();
    var request = Map.of("with_payload", false);
    var page =
        client.scroll(request, PointId.num(next), limit, MAX_PAGE_BYTES, StoredPoint.DECODER);
    var ids = page.points().stream().map(StoredPoint::id).toList();
    int count = 0;
    while (count < ids.size() && ids.get(count).equals(next + count)) {
      count++;
    }
    if (count > 0) {
      warn(
          "the points from id " + next + " on remain after the last row",
          count < limit && plan.shardKeyColumn() == null
              ? "delete them with POST %s/points/delete {\"points\": %s}"
                  .formatted(client.path(), ids.subList(0, count))
              : generalAdvice());
    }
  }

  /**
   * Warns of the points whose ids the input lacks, if they are at most half of the collection. If
   * they are more, the input is probably meant to add to it or to correct it.
   */
  private void reportOtherIds(long ids) throws AdminException, InterruptedException {
    long before = plan.present().map(CollectionDefinition::points).orElse(0L);
    long remaining = target.find().map(CollectionDefinition::points).orElse(0L) - ids;
    if (remaining > 0 && 2 * remaining <= before) {
      warn(
          String.format(
              Locale.ROOT, "%,d of the collection's points remain that the input lacks", remaining),
          generalAdvice());
    }
  }

  private String generalAdvice() {
    return "delete them with POST %s/points/delete, or load into a new collection"
        .formatted(target.client().path());
  }

  private void warn(String finding, String advice) {
    warnings.accept(finding + "; if their rows were removed, " + advice);
  }
}
