package io.sampo.node.cli.importer;

import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.importer.ImportException.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The collections to import. The plan is validated against the target before anything is changed.
 *
 * @param targetNames maps each source collection to its name on the target
 * @param all true if all collections are imported, because the operator named none
 * @param points the estimated total number of points
 * @param overwrites descriptions of the target data that would be overwritten, for the operator to
 *     confirm
 * @param warnings messages for the operator that need no confirmation
 */
public record ImportPlan(
    Map<String, String> targetNames,
    boolean all,
    long points,
    List<String> overwrites,
    List<String> warnings) {
  /**
   * Inspects the source and the target and builds the plan. Throws if the import cannot succeed.
   *
   * @param requested the names or aliases of the collections to import; empty for all
   * @param newName the name to use on the target, if a single collection is imported
   */
  public static ImportPlan of(
      ImportSource source,
      ImportRestClient target,
      List<String> requested,
      Optional<String> newName) {
    var aliases = source.aliases().orElse(Map.of());
    var names = select(source.collections(), aliases, requested, newName);
    boolean renames =
        names.entrySet().stream().anyMatch(pair -> !pair.getKey().equals(pair.getValue()));
    if (!renames && source instanceof ImportRestClient server && server.isSameAs(target)) {
      throw Side.TARGET.rejects(
          "This is the same server or cluster as the source",
          "Name the target with --url, or copy one collection under another name with --as.");
    }
    var check = new ImportConflictCheck(target);
    var warnings = new ArrayList<String>();
    long points = 0;
    for (var pair : names.entrySet()) {
      var collection = source.describe(pair.getKey());
      if (source instanceof ImportRestClient) {
        requireScrollable(collection);
      }
      check.collection(
          collection,
          pair.getValue(),
          CollectionImporter.marker(source, pair.getKey(), pair.getValue()));
      points += collection.points();
      if (collection.partial()) {
        warnings.add(
            "The source may hold only some shards of '%s', so nothing is deleted from it. Import the other shards or peers too."
                .formatted(pair.getValue()));
      }
    }
    for (var alias : aliases.entrySet()) {
      if (!renames && names.containsKey(alias.getValue())) {
        check.alias(alias.getKey(), alias.getValue());
      }
    }
    return new ImportPlan(names, requested.isEmpty(), points, check.overwrites(), warnings);
  }

  private static Map<String, String> select(
      List<String> available,
      Map<String, String> aliases,
      List<String> requested,
      Optional<String> newName) {
    var names = new TreeMap<String, String>();
    for (var given : requested.isEmpty() ? available : requested) {
      var name = aliases.getOrDefault(given, given);
      if (!available.contains(name)) {
        throw Side.SOURCE.rejects(
            "There is no collection '" + name + "'",
            "Name one of " + available + ", or none to import all.");
      }
      names.put(name, newName.orElse(name));
    }
    if (names.isEmpty()) {
      throw Side.SOURCE.rejects(
          "There are no collections", "The argument names the source, and --url the target.");
    }
    if (newName.isPresent() && names.size() > 1) {
      throw Side.SOURCE.rejects(
          "--as needs a single collection", "Name one of " + names.keySet() + ".");
    }
    return names;
  }

  private static void requireScrollable(CollectionDefinition collection) {
    if (collection.strictLimit("require_tenant_filter").asBoolean()
        && collection.indexes().values().stream()
            .anyMatch(index -> index.path("is_tenant").asBoolean())) {
      throw Side.SOURCE.rejects(
          "Strict mode forbids listing the points of '" + collection.name() + "'",
          "Turn off its require_tenant_filter during the import, or import a snapshot.");
    }
  }
}
