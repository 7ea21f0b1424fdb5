package io.sampo.node.sweep;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The files of a site that rounds copy and damage. Each collection has a sealed segment with all
 * indexes, a growing one, deletions, payload updates and a backup.
 *
 * @param site the stopped site
 * @param copies what the stores hold of each collection
 */
record Template(Shape shape, Site site, List<Model> collections, Map<String, StoredCopies> copies) {
  /**
   * @param wholeNode false for a site that was stopped with all replicas closed. True for one that
   *     was killed: its last writes are in the WALs alone, and its first collection also has
   *     snapshots and an archive.
   */
  record Shape(int peers, int replicas, int collections, boolean wholeNode) {
    boolean covers(Shape wanted) {
      return collections >= wanted.collections
          && wanted.equals(new Shape(peers, replicas, wanted.collections, wholeNode));
    }
  }

  /** Builds templates. A cluster's serves one round at a time, because it has fixed ports. */
  static final class Pool {
    private final Path folder;

    private final Queue<Template> free = new ConcurrentLinkedQueue<>();

    private final AtomicInteger built = new AtomicInteger();

    Pool(Path folder) {
      this.folder = folder;
    }

    Template take(Shape shape) {
      if (shape.peers > 1) {
        return takeOrBuild(shape);
      }
      synchronized (this) {
        var shared = takeOrBuild(shape);
        free.add(shared);
        return shared;
      }
    }

    private Template takeOrBuild(Shape shape) {
      for (var template : List.copyOf(free)) {
        if (template.shape.covers(shape) && free.remove(template)) {
          return template;
        }
      }
      return build(shape, folder.resolve("template-" + built.incrementAndGet()));
    }

    void giveBack(Template template) {
      if (template.shape.peers > 1) {
        free.add(template);
      }
    }
  }

  Site copyTo(Path folder) {
    Folders.copy(site.folder(), folder);
    return site.at(folder);
  }

  private static Template build(Shape shape, Path folder) {

    var collections =
        IntStream.range(0, shape.collections).mapToObj(i -> new Model("c" + i)).toList();
    var copies = new ConcurrentHashMap<String, StoredCopies>();
    try (var site =
        shape.peers == 1 ? Site.standalone(folder) : Site.cluster(folder, shape.peers)) {
      site.set("STORAGE__RESIDENCY__IDLE_SEC", shape.wholeNode ? 0 : 2);
      site.set("STORAGE__SCRUB_MB_PER_SEC", 1); // so that it stores its schedule
      site.start();
      collections.forEach(model -> model.create(new Client(site, 0), shape.replicas));
      Patience.inParallel(
          collections,
          model -> {
            fill(site, model, shape.replicas);
            copies.put(
                model.name(),
                shape.wholeNode && model.equals(collections.getFirst())
                    ? StoredCopies.takeAll(site, model)
                    : StoredCopies.takeBackup(site, model));
          });
      if (!shape.wholeNode) {
        collections.forEach(model -> awaitFiles(site, model, "summary", shape.replicas));
        return new Template(shape, site, collections, copies);
      }
      site.stop(); // LevelDB turns its log into a table at a start
      site.start();
      var client = new Client(site, 0);
      for (var model : collections) {
        Health.await(site, model, shape.replicas);
        model.upsert(client, Model.every(40, 6), 1);
        model.delete(client, Model.every(40, 7));
        model.setRank(client, Model.every(40, 8), 1001);
        model.addAlias(client);
      }
      StoredCopies.awaitArchive(client);
      var killed = Path.of(folder + "-killed");
      Folders.copyAtRest(folder, killed);
      return new Template(shape, site.at(killed), collections, copies);
    }
  }

  private static void fill(Site site, Model model, int replicas) {
    var client = new Client(site, 0);

    model.createIndexes(client);
    model.upsert(client, IntStream.range(0, Model.SEALED_POINTS), 0);
    awaitFiles(site, model, "means-1", replicas);
    Health.awaitGreen(site, model);
    model.upsert(client, IntStream.range(Model.SEALED_POINTS, Model.POINTS), 0);
    model.delete(client, Model.every(13, 3));
    model.setRank(client, Model.every(13, 4), 1000);
  }

  private static void awaitFiles(Site site, Model model, String name, int count) {
    Patience.retry(() ->
        Violation.unless(
            site.peers().stream()
                    .map(peer -> site.home(peer).resolve("storage/collections", model.name()))
                    .filter(folder ->
                        Folders.files(folder).stream().anyMatch(file -> file.endsWith(name)))
                    .count()
                == count,
            "not all replicas of %s get the file %s",
            model.name(),
            name));
  }
}
