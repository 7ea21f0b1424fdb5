package io.sampo.node.cli.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.storage.model.PointId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A scroll whose pages fit a size limit. Each page aims at a quarter of that limit, judging by the
 * one before. A page that exceeds the limit is requested again with fewer points.
 */
public final class PointPager {
  /**
   * The sizes of pages.
   *
   * @param maxPoints at most {@link CollectionDefinition#pagePoints}
   * @param maxPointBytes the limit of a page with a single point
   */
  public record Sizes(int firstPoints, int maxPoints, int maxBytes, int maxPointBytes) {}

  private final CollectionClient client;
  private final Map<String, ?> request;
  private final Sizes sizes;
  private int points;
  private JsonNode shardKey = NullNode.getInstance();
  private @Nullable PointId offset;
  private boolean ended;

  /** Creates a pager; {@code request} has the members that all its scroll requests share. */
  public PointPager(CollectionClient client, Map<String, ?> request, Sizes sizes) {
    this.client = client;
    this.request = request;
    this.sizes = sizes;
    this.points = Math.min(sizes.firstPoints(), sizes.maxPoints());
  }

  /** Starts over in a shard key, at an id or, for null, at the first. Pages keep their size. */
  public void seek(JsonNode key, @Nullable PointId first) {
    shardKey = key;
    offset = first;
    ended = false;
  }

  public boolean hasNext() {
    return !ended;
  }

  public List<StoredPoint> next() {
    var keyed = CollectionClient.withShardKey(shardKey, request);
    while (true) {
      try {
        int maxBytes = points == 1 ? sizes.maxPointBytes() : sizes.maxBytes();
        var page = client.scroll(keyed, offset, points, maxBytes, StoredPoint.DECODER);
        offset = page.next();
        ended = offset == null;
        if (!page.points().isEmpty()) {
          long fitting = sizes.maxBytes() / 4L * page.points().size() / page.bytes();
          points = Math.clamp(fitting, 1, Math.min(sizes.maxPoints(), 4 * points));
        }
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
