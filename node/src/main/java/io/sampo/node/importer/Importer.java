package io.sampo.node.importer;

import io.sampo.node.admin.Poller;
import io.sampo.node.importer.ImportReport.CollectionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Makes collections on the target equal to those of the source. Every pass compares both sides and
 * writes what differs, so copying, resuming and catching up are the same operation.
 *
 * @param parallelism the number of batches in flight
 */
public record Importer(ImportSource source, RemoteServer target, Poller poller, int parallelism) {
  /**
   * Repeats passes over each collection until one finds no difference.
   *
   * @param maxPasses the maximum number of passes that may write, not counting a final read-only
   *     comparison; 0 only compares
   */
  public ImportReport run(ImportPlan plan, int maxPasses)
      throws ImportException, InterruptedException {
    boolean writes = maxPasses > 0;
    var existing = target.collections();
    var imports = new ArrayList<CollectionImport>();
    for (var pair : plan.targetNames().entrySet()) {
      var collection =
          new CollectionImport(
              source, pair.getKey(), target, pair.getValue(), new CollectionImportCounters());
      boolean exists = existing.contains(collection.name());
      if (writes) {
        collection.begin(exists);
      }
      if (writes || exists) {
        imports.add(collection);
      }
    }
    int passes = runPasses(imports, maxPasses, new VerifiedChecksumCache(plan.points()));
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
      List<CollectionImport> imports, int maxPasses, VerifiedChecksumCache verified)
      throws ImportException, InterruptedException {
    var pending = new ArrayList<>(imports);
    int passes = 0;
    try (var workers = new BoundedWorkerPool(parallelism)) {
      while (!pending.isEmpty() && passes <= maxPasses) {
        passes++;
        long points = 0;
        for (var collection : pending) {
          points += collection.estimatedPoints();
        }
        var pass = new ImportPassContext(passes, passes <= maxPasses, points, poller);
        pass.advance(0);
        for (var collection : pending) {
          collection.start(pass, workers, verified);
        }
        workers.awaitAll();
        pending.removeIf(collection -> collection.tally().isClean());
      }
    }
    return passes;
  }
}
