package io.sampo.node.cli.embed;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPager;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.failure.CommandFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads some points before a run changes anything, so that a wrong payload key or filter is
 * reported first.
 */
record Preflight(CollectionClient target, EmbedOptions options, CollectionDefinition collection) {
  /**
   * Returns the filter conditions that one update needs: the value and the number of values of each
   * key, and one for the vector.
   */
  private static int countConditions(TextSource source) {
    return 2 * source.keys().size() + 1;
  }

  /**
   * Checks that the server accepts the filter, and that strict mode allows the updates.
   *
   * @param needsTexts true to also read until each payload key has shown a text in some point
   */
  void check(boolean needsTexts) {
    var limits = RequestLimits.of(collection, options.parallel());
    if (limits.conditions() < countConditions(options.source())) {
      throw CommandFailure.usage(
          "Strict mode allows too few conditions to check that a text is unchanged",
          "Raise filter_max_conditions to at least " + countConditions(options.source()) + ".");
    }
    var request = new HashMap<String, Object>(Map.of("with_payload", options.paths()));
    options.filter().ifPresent(filter -> request.put("filter", filter));
    var unseen = new ArrayList<>(options.source().keys());
    boolean hasPoints = false;
    var pager = new PointPager(target, request, limits.pages());
    for (var shardKey : collection.partitions()) {
      pager.seek(shardKey, null);
      while (pager.hasNext()) {
        for (var point : next(pager)) {
          hasPoints = true;
          unseen.removeIf(key -> point.usableText(new TextSource(List.of(key))).isPresent());
        }
        if (unseen.isEmpty() || !needsTexts) {
          return;
        }
      }
    }
    if (hasPoints) {
      throw CommandFailure.usage(
          "No point of '%s' has a text at %s".formatted(collection.name(), new TextSource(unseen)),
          "Name keys that hold a string or a list of strings, such as --text title,page.body.");
    }
  }

  private static List<StoredPoint> next(PointPager pager) {
    try {
      return pager.next();
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.REJECTED);
      throw CommandFailure.usage(e.getMessage(), "Check --text and --filter.");
    }
  }
}
