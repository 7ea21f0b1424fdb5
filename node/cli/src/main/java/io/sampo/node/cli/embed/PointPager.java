package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.AdminException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A scroll through the points of one shard key. */
final class PointPager {
  private final EmbedTarget target;
  private final JsonNode shardKey;
  private final Map<String, Object> request;
  private final int maxPoints;
  private int points;
  private @Nullable Object offset;
  private boolean ended;

  /** Creates a pager; {@code request} has the members that all its scroll requests share. */
  PointPager(EmbedTarget target, JsonNode shardKey, Map<String, ?> request, int maxPoints) {
    this.target = target;
    this.shardKey = shardKey;
    this.request = new HashMap<>(request);
    this.maxPoints = maxPoints;
    this.points = maxPoints;
  }

  boolean hasNext() {
    return !ended;
  }

  /**
   * Returns the next page. After a response that is too large, pages get fewer points, and then
   * grow again.
   */
  List<StoredPoint> next() throws AdminException, InterruptedException {
    while (true) {
      try {
        var page = target.scroll(shardKey, request, offset, points);
        offset = page.next();
        ended = offset == null;
        points = Math.min(maxPoints, 2 * points);
        return page.points();
      } catch (AdminException e) {
        if (e.kind() != AdminException.Kind.TOO_LARGE || points == 1) {
          throw e;
        }
        points = Math.max(1, points / 8);
      }
    }
  }
}
