package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.BatchPool;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPager;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.BadValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One run of {@code sampo embed}. Each pass first embeds again the points whose text no longer
 * matches their stored {@link TextHash}, and then the points that lack the vector. A run needs no
 * checkpoint, because the points themselves show what is done.
 */
public final class Backfill {
  /**
   * The most passes of a run. A limit is needed because clients that keep writing leave work for
   * every pass.
   */
  private static final int MAX_PASSES = 5;

  /**
   * The most rejected texts before the run fails. Their hashes are kept in memory, so that later
   * passes do not send them again.
   */
  private static final int MAX_REJECTED_TEXTS = 100_000;

  private final EmbedOptions options;
  private final Poller poller;
  private final Consumer<String> warnings;
  private final CollectionClient target;
  private final VectorSetup setup;
  private final BatchWriter writer;
  private final Map<TextHash, String> rejectedTexts = new HashMap<>();
  private CollectionDefinition collection;

  /**
   * The number of points that lacked the vector at the start, for the progress bar. It is 0 after
   * the first pass.
   */
  private long expected;

  /**
   * Prepares a run. It checks the options against the collection and the model, and changes
   * nothing.
   */
  public Backfill(
      EmbedOptions options, RestClient client, Poller poller, Consumer<String> warnings) {
    this.options = options;
    this.poller = poller;
    this.warnings = warnings;
    // An alias is resolved once, so that the run stays in its collection if the alias moves. This
    // first request is not retried, so that a wrong address fails at once.
    target = new CollectionClient(client, poller, Aliases.resolve(client, options.collection()));
    collection = readDefinition();
    setup = new VectorSetup(target, options, collection);
    writer = new BatchWriter(target, options, setup.document());
  }

  private CollectionDefinition readDefinition() {
    return poller.retry(() -> CollectionDefinition.read(target.server(), target.name()));
  }

  public EmbedReport run() {
    preflight(!setup.isResumed());
    if (options.keepHashes()
        && !setup.hasHashes()
        && target.tryCount(buildFilter("must", options.vector())).orElse(0) > 0) {
      warnings.accept(
          "--keep-hashes has no effect on the points that have the vector already, so their edits are not found");
    }
    setup.begin(warnings);
    var lacking = buildFilter("must_not", options.vector());
    expected = target.tryCount(lacking).orElse(collection.points());
    long embedded = 0;
    // A run with a filter always keeps the hashes. It does not look at the other points, whose
    // edits a later run must still be able to find. The next load needs them too.
    boolean keepHashes = options.keepHashes() || options.filter().isPresent() || setup.isLoaded();
    for (int number = 1; ; number++) {
      var pass = new Pass();
      poller.report(
          Progress.indeterminate("Pass " + number + ": looking for new and edited texts"));
      if (setup.hasHashes()) {
        scan(buildFilter("must", options.hashVector()), (key, page) -> renew(key, page, pass));
      }
      scan(lacking, (key, page) -> fill(key, page, pass));
      expected = 0;
      embedded += pass.stored;
      keepHashes |= pass.sawEdits();
      collection = readDefinition();
      if (pass.isSettled() || number == MAX_PASSES) {
        return finish(pass, embedded, keepHashes);
      }
    }
  }

  /**
   * Checks that the server accepts the filter, and that strict mode allows the updates. It reads
   * some points before the run changes anything, so that a wrong payload key or filter is reported
   * first.
   *
   * @param needsTexts true to also read until each payload key has shown a text in some point
   */
  private void preflight(boolean needsTexts) {
    // An update has conditions on each key's value and number of values, and one on the vector.
    int conditions = 2 * options.source().keys().size() + 1;
    var limits = limits();
    if (limits.conditions() < conditions) {
      throw CommandFailure.usage(
          "Strict mode allows too few conditions to check that a text is unchanged",
          "Raise filter_max_conditions to at least " + conditions + ".");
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

  /**
   * Returns the user's filter with a {@code has_vector} condition added to one clause. The user's
   * filter is not nested, because {@code require_tenant_filter} needs the condition on the tenant
   * at the top level.
   */
  private ObjectNode buildFilter(String clause, String vector) {
    ObjectNode filter = options.filter().orElseGet(JsonNodeFactory.instance::objectNode).deepCopy();
    var given = filter.path(clause);
    var conditions = filter.putArray(clause);
    (given.isObject() ? List.of(given) : given).forEach(conditions::add);
    conditions.addObject().put("has_vector", vector);
    return filter;
  }

  private RequestLimits limits() {
    return RequestLimits.of(collection, options.parallel());
  }

  private void scan(ObjectNode filter, BiConsumer<JsonNode, List<StoredPoint>> step) {
    Object hashes = setup.hasHashes() ? List.of(options.hashVector()) : false;
    var request = Map.of("filter", filter, "with_payload", options.paths(), "with_vector", hashes);
    var pager = new PointPager(target, request, limits().pages());
    for (var key : collection.partitions()) {
      try {
        pager.seek(key, null);
        while (pager.hasNext()) {
          step.accept(key, pager.next());
        }
      } catch (AdminException e) {
        if (e.kind().isTransient() || readDefinition().partitions().contains(key)) {
          throw e;
        }
        // The shard key was deleted meanwhile, so it has no points left to embed.
      }
    }
  }

  /**
   * Embeds again the points whose text was edited. If the new text is missing or rejected, the
   * outdated vector is deleted.
   */
  private void renew(JsonNode shardKey, List<StoredPoint> page, Pass pass) {
    var updates = new ArrayList<VectorUpdate>();
    for (var point : page) {
      var text = point.usableText(options.source());
      var hash = text.map(TextHash::of);
      if (!hash.equals(TextHash.parse(point.vectors().get(options.hashVector())))) {
        pass.outdated++;
        if (hash.isEmpty() || rejectedTexts.containsKey(hash.get())) {
          writer.discard(shardKey, point.id());
        } else {
          updates.add(VectorUpdate.of(point, text.orElseThrow(), options.source()));
        }
      }
    }
    for (var failure : write(shardKey, updates, pass)) {
      writer.discard(shardKey, failure.update().id());
    }
  }

  private void fill(JsonNode shardKey, List<StoredPoint> page, Pass pass) {
    var updates = new ArrayList<VectorUpdate>();
    for (var point : page) {
      try {
        var text = options.source().text(point.payload());
        var reason = text.map(TextHash::of).map(rejectedTexts::get);
        if (text.isEmpty()) {
          pass.withoutText++;
        } else if (reason.isPresent()) {
          pass.reject(shardKey, point.id(), reason.get());
        } else {
          updates.add(
              VectorUpdate.of(point, text.get(), options.source()).unlessPresent(options.vector()));
        }
      } catch (BadValueException e) {
        pass.reject(shardKey, point.id(), String.valueOf(e.getMessage()));
      }
    }
    for (var failure : write(shardKey, updates, pass)) {
      pass.reject(shardKey, failure.update().id(), failure.reason());
    }
    pass.lacking += page.size();
    if (pass.lacking < expected) {
      poller.report(Progress.percent(pass.lacking, expected, "Embedded %d%% of %,d points"));
    }
  }

  /** Writes the updates in parallel batches, and returns those whose text was rejected. */
  private List<BatchWriter.Failure> write(
      JsonNode shardKey, List<VectorUpdate> updates, Pass pass) {
    if (!updates.isEmpty()) {
      setup.addHashes();
    }
    var failures = new ArrayList<BatchWriter.Failure>();
    // Each page has its own pool, because a run continues if a deleted shard key fails a batch.
    try (var batches = new BatchPool<BatchWriter.Outcome>("embed", options.parallel())) {
      for (var batch : limits().split(updates)) {
        batches.submit(() -> writer.write(shardKey, batch));
      }
      while (!batches.isEmpty()) {
        var outcome = batches.take();
        pass.stored += outcome.stored;
        pass.changed += outcome.changed;
        failures.addAll(outcome.failures);
      }
    }
    failures.forEach(failure -> rejectedTexts.put(failure.update().hash(), failure.reason()));
    if (rejectedTexts.size() > MAX_REJECTED_TEXTS) {
      throw CommandFailure.usage(
          "Too many texts were rejected. The last error: " + failures.getLast().reason(),
          "Remove the cause, and run the command again.");
    }
    return failures;
  }

  private EmbedReport finish(Pass last, long embedded, boolean keepHashes) {
    if (collection.deferredPoints() > 0) {
      warnings.accept(
          "some points are hidden until they are indexed; run the command again after that");
    }
    setup.finish(collection, keepHashes);
    return new EmbedReport(
        collection.name(),
        options.vector(),
        embedded,
        last.withoutText,
        last.rejected,
        last.changed,
        List.copyOf(last.examples),
        last.isSettled(),
        keepHashes && setup.hasHashes() ? options.hashVector() : null);
  }
}
