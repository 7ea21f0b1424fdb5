package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.collection.BatchPool;
import io.sampo.node.cli.importer.ImportReport.CollectionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Copies collections from a source to a target server. Each pass compares source and target and
 * writes only the differences. The same logic therefore handles the first copy, resuming after an
 * interruption, and catching up with new writes.
 *
 * @param parallelism the number of batches in flight
 */
public record Importer(
    ImportSource source, ImportRestClient target, Poller poller, int parallelism) {
  /**
   * Runs the import. Each collection is compared and synchronized repeatedly, until a pass finds no
   * difference.
   *
   * @param maxPasses the maximum number of passes that may write, not counting a final read-only
   *     comparison; 0 only compares
   */
  public ImportReport run(ImportPlan plan, int maxPasses) {
    boolean writes = maxPasses > 0;
    var existing = target.collections();
    var imports = new ArrayList<CollectionImporter>();
    for (var pair : plan.targetNames().entrySet()) {
      var collection =
          new CollectionImporter(
              source, pair.getKey(), target, pair.getValue(), new CollectionImportCounters());
      boolean exists = existing.contains(collection.name());
      if (writes) {
        collection.begin(exists);
      }
      if (writes || exists) {
        imports.add(collection);
      }
    }
    int passes = runPasses(imports, maxPasses, new VerifiedPointChecksumCache(plan.points()));
    var results = new ArrayList<CollectionResult>();
    // The source may have gained collections since the plan was made.
    var omitted = new TreeSet<>(plan.all() ? source.collections() : plan.targetNames().keySet());
    for (var collection : imports) {
      if (writes) {
        collection.finish();
      }
      results.add(collection.result());
      omitted.remove(collection.sourceName());
    }
    for (var name : omitted) {
      long points = source.describe(name).points();
      results.add(
          new CollectionResult(
              plan.targetNames().getOrDefault(name, name),
              points,
              0,
              0,
              points,
              0,
              0,
              List.of("the collection has not been imported")));
    }
    return new ImportReport(
        results.stream().allMatch(result -> result.differences().isEmpty()), passes, results);
  }

  private int runPasses(
      List<CollectionImporter> imports, int maxPasses, VerifiedPointChecksumCache verified) {
    var pending = new ArrayList<>(imports);
    int passes = 0;
    try (var workers = new BatchPool<Boolean>("import", parallelism)) {
      while (!pending.isEmpty() && passes <= maxPasses) {
        passes++;
        long points = 0;
        for (var collection : pending) {
          points += collection.estimatedPoints();
        }
        var pass = new ImportPassSharedState(passes, passes <= maxPasses, points, poller);
        pass.advance(0);
        for (var collection : pending) {
          collection.start(pass, workers, verified);
        }
        while (!workers.isEmpty()) {
          workers.take();
        }
        pending.removeIf(collection -> collection.tally().isClean());
      }
    }
    return passes;
  }
}
