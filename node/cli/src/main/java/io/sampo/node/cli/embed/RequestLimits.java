package io.sampo.node.cli.embed;

import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPager;
import java.util.ArrayList;
import java.util.List;

/**
 * The size of requests that a model and the collection's strict mode accept.
 *
 * @param conditions the most conditions in the filter of an update
 */
record RequestLimits(int pagePoints, int batchPoints, long conditions) {
  /**
   * The most texts in one update. Even a model on a CPU embeds several such batches within a
   * request's default timeout.
   */
  private static final int MAX_BATCH_POINTS = 32;

  /**
   * The most characters of text in one update. A request has each text twice, to embed it and in
   * its filter, and should stay below nginx's default limit of 1 MB.
   */
  private static final int MAX_BATCH_CHARS = 128 << 10;

  /**
   * The batches per thread that a page holds. With more, the model would be idle less often, but
   * more texts would be edited between their reading and their update.
   */
  private static final int BATCHES_PER_THREAD = 2;

  /** The limit of a page. A quarter of it holds the batches of sixteen threads. */
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /**
   * The limit of a response with a single point. It is twice the server's default limit for a
   * request, so any point that was written with that limit fits.
   */
  private static final int MAX_POINT_BYTES = 64 << 20;

  static RequestLimits of(CollectionDefinition collection, int parallel) {
    // A batch must fit the rate limits, because a request that costs more than a minute's allowance
    // is never admitted. The read limit counts too: if a batch has a deleted point, its points are
    // read by id.
    long rate =
        Math.min(limit(collection, "write_rate_limit"), limit(collection, "read_rate_limit"));
    int batch = collection.batchPoints(Math.clamp(rate / parallel, 1, MAX_BATCH_POINTS));
    return new RequestLimits(
        collection.pagePoints(BATCHES_PER_THREAD * parallel * batch),
        batch,
        limit(collection, "filter_max_conditions"));
  }

  private static long limit(CollectionDefinition collection, String name) {
    return collection.strictLimit(name).asLong(Long.MAX_VALUE);
  }

  PointPager.Sizes pages() {
    return new PointPager.Sizes(pagePoints, pagePoints, MAX_PAGE_BYTES, MAX_POINT_BYTES);
  }

  /** Splits updates into requests. One that is too large by itself is sent alone. */
  List<List<VectorUpdate>> split(List<VectorUpdate> updates) {
    var batches = new ArrayList<List<VectorUpdate>>();
    long usedChars = 0;
    long usedConditions = 0;
    for (var update : updates) {
      int withId = update.conditions().size() + 1;
      if (batches.isEmpty()
          || batches.getLast().size() == batchPoints
          || usedChars + update.text().length() > MAX_BATCH_CHARS
          || usedConditions + withId > conditions) {
        batches.add(new ArrayList<>());
        usedChars = 0;
        usedConditions = 0;
      }
      batches.getLast().add(update);
      usedChars += update.text().length();
      usedConditions += withId;
    }
    return batches;
  }
}
