package io.sampo.node.cli.embed;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.importer.CollectionDefinition;
import io.sampo.node.cli.rows.DataException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads points before the first write, so that a wrong key or filter changes nothing. */
record Preflight(EmbedTarget target, EmbedOptions options, CollectionDefinition collection) {
  /** An update checks the value and the number of values of each key, and the vector. */
  private static int conditions(TextSource source) {
    return 2 * source.keys().size() + 1;
  }

  /** Checks the filter. With {@code needsTexts}, it reads until each key has shown a text. */
  void check(boolean needsTexts) throws AdminException, DataException, InterruptedException {
    var limits = RequestLimits.of(collection, options.parallel());
    if (limits.conditions() < conditions(options.source())) {
      throw new DataException(
          "Strict mode allows too few conditions to check that a text is unchanged",
          "Raise filter_max_conditions to at least " + conditions(options.source()) + ".");
    }
    var request = new HashMap<String, Object>(Map.of("with_payload", options.paths()));
    options.filter().ifPresent(filter -> request.put("filter", filter));
    var unseen = new ArrayList<>(options.source().keys());
    boolean hasPoints = false;
    for (var shardKey : collection.partitions()) {
      var scan = new PointPager(target, shardKey, request, limits.pagePoints());
      while (scan.hasNext()) {
        for (var point : next(scan)) {
          hasPoints = true;
          unseen.removeIf(key -> point.usableText(new TextSource(List.of(key))).isPresent());
        }
        if (unseen.isEmpty() || !needsTexts) {
          return;
        }
      }
    }
    if (hasPoints) {
      throw new DataException(
          "No point of '%s' has a text at %s".formatted(collection.name(), new TextSource(unseen)),
          "Name keys that hold a string or a list of strings, such as --text title,page.body.");
    }
  }

  private static List<StoredPoint> next(PointPager scan)
      throws AdminException, DataException, InterruptedException {
    try {
      return scan.next();
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.REJECTED) {
        throw new DataException(e.getMessage(), "Check --text and --filter.");
      }
      throw e;
    }
  }
}
