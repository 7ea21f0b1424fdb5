package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.importer.ImportException.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Checks the target server for conflicts with an import, and for data that the import would
 * overwrite.
 */
final class ImportConflictCheck {
  private final ImportRestClient target;
  private final List<String> collections;
  private final Map<String, String> aliases;
  private final List<String> overwrites = new ArrayList<>();

  ImportConflictCheck(ImportRestClient target) {
    this.target = target;
    this.collections = target.collections();
    this.aliases = target.aliases().orElseThrow();
  }

  void collection(CollectionDefinition wanted, String name, String resumeMarker) {
    if (aliases.containsKey(name)) {
      throw Side.TARGET.rejects(
          "'" + name + "' is an alias", "Delete the alias, or choose another name with --as.");
    }
    var present = collections.contains(name) ? target.describe(name) : null;
    var keys = present == null ? Set.<JsonNode>of() : present.shardKeys().keySet();
    if (!keys.containsAll(wanted.shardKeys().keySet()) && target.isStandalone()) {
      throw Side.TARGET.rejects(
          "The shard keys of '" + name + "' need cluster mode",
          "Start the target with cluster.enabled and --uri; one peer is enough. Or name only the other collections.");
    }
    if (present == null) {
      return;
    }
    requireSameShape(wanted, present);
    if (!name.equals(aliases.get(resumeMarker))) {
      overwrites.add(
          String.format(
              Locale.ROOT,
              "replace the settings and %s points of '%s', which has %,d",
              wanted.partial() ? "some" : "all",
              name,
              present.points()));
    }
  }

  void alias(String alias, String collection) {
    if (collections.contains(alias)) {
      throw Side.TARGET.rejects(
          "Collection '" + alias + "' has the name of an alias in the source",
          "Delete the collection, or rename the alias.");
    }
    var present = aliases.getOrDefault(alias, collection);
    if (!present.equals(collection)) {
      overwrites.add("move the alias '%s' from '%s' to '%s'".formatted(alias, present, collection));
    }
  }

  List<String> overwrites() {
    return List.copyOf(overwrites);
  }

  static void requireSameShape(CollectionDefinition wanted, CollectionDefinition present) {
    if (!wanted.shape().equals(present.shape())) {
      throw Side.TARGET.rejects(
          "Collection '%s' has %s, but the source has %s"
              .formatted(present.name(), present.shape(), wanted.shape()),
          "Give it the same vectors, delete it, or choose another name with --as.");
    }
  }
}
