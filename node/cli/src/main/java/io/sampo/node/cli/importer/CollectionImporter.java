package io.sampo.node.cli.importer;

import io.sampo.node.cli.collection.BatchPool;
import io.sampo.node.cli.collection.CollectionDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The steps of importing one collection. Each step rereads the collection definitions, because they
 * may change during the import.
 */
record CollectionImporter(
    ImportSource source,
    String sourceName,
    ImportRestClient target,
    String name,
    CollectionImportCounters tally) {
  private static final String MARKER_PREFIX = "sampo-import-";

  /**
   * Returns the alias that marks a target collection as being imported. If it exists, an
   * interrupted import resumes without asking for confirmation. Deleting the collection also
   * deletes the alias.
   */
  static String marker(ImportSource source, String sourceName, String targetName) {
    return MARKER_PREFIX
        + UUID.nameUUIDFromBytes(
            PointJsonCodec.utf8(String.join("\0", source.location(), sourceName, targetName)));
  }

  private static boolean isMarker(String alias) {
    return alias.matches(MARKER_PREFIX + "[-0-9a-f]{36}");
  }

  long estimatedPoints() {
    return source.describe(sourceName).points();
  }

  /**
   * Creates the target collection if it does not exist, and adds the alias that marks its import as
   * unfinished.
   */
  void begin(boolean exists) {
    if (!exists) {
      target.create(name, source.describe(sourceName).unrestricted());
    }
    target.putAlias(marker(source, sourceName, name), name);
  }

  /**
   * Starts one pass over the collection's points by submitting batches to the workers. The pass is
   * complete when all workers are idle.
   */
  void start(
      ImportPassSharedState pass, BatchPool<Boolean> workers, VerifiedPointChecksumCache verified) {
    var wanted = source.describe(sourceName);
    if (pass.writes()) {
      applyDefinition(wanted.unrestricted());
    }
    var present = target.describe(name);
    tally.startPass();
    for (var key : wanted.partitions()) {
      new PointSynchronizer(
              source.points(wanted, key),
              target.points(present, key),
              pass,
              workers,
              verified,
              tally)
          .start(wanted.partial());
    }
  }

  /**
   * Applies the final settings and aliases, and removes the alias that marks the import as
   * unfinished.
   */
  void finish() {
    applyDefinition(source.describe(sourceName));
    var present = aliasesOnTarget();
    var wanted = wantedAliases(present);
    for (var alias : without(wanted, present)) {
      target.putAlias(alias, name);
    }
    for (var alias : without(present, wanted)) {
      target.deleteAlias(alias);
    }
  }

  /**
   * Returns the differences between source and target. Definitions and aliases are compared now;
   * point differences come from the most recent pass.
   */
  ImportReport.CollectionResult result() {
    var wanted = source.describe(sourceName);
    var differences = new ArrayList<String>();
    var actual = target.describe(name);
    CollectionSchemaUpdateRequest.between(wanted, actual)
        .forEach(change -> differences.add(change.description()));
    differences.addAll(CollectionConfigRequestBuilder.uncopiedSettings(wanted, actual.config()));
    var present = aliasesOnTarget();
    var aliases = wantedAliases(present);
    without(aliases, present).forEach(alias -> differences.add("alias '" + alias + "' is missing"));
    without(present, aliases)
        .forEach(alias ->
            differences.add(
                isMarker(alias)
                    ? "an import is unfinished"
                    : "alias '" + alias + "' is only on the target"));
    if (wanted.deferredPoints() > 0) {
      differences.add(
          "the source hides " + wanted.deferredPoints() + " points until it has indexed them");
    }
    return tally.result(name, differences);
  }

  private void applyDefinition(CollectionDefinition wanted) {
    var present = target.describe(name);
    ImportConflictCheck.requireSameShape(wanted, present);
    for (var change : CollectionSchemaUpdateRequest.between(wanted, present)) {
      target.apply(name, change);
    }
  }

  private List<String> aliasesOnTarget() {
    return ownAliases(target.aliases().orElseThrow());
  }

  /**
   * Returns the aliases that the target collection should have, normally those of the source. The
   * target keeps its current aliases if the collection is imported under a new name, or if the
   * source does not record aliases.
   */
  private List<String> wantedAliases(List<String> present) {
    var aliases =
        source.aliases().filter(_ -> name.equals(sourceName)).map(this::ownAliases).orElse(present);
    return aliases.stream().filter(alias -> !isMarker(alias)).toList();
  }

  private List<String> ownAliases(Map<String, String> aliases) {
    return aliases.keySet().stream().filter(alias -> name.equals(aliases.get(alias))).toList();
  }

  private static List<String> without(List<String> names, List<String> others) {
    var excluded = Set.copyOf(others);
    return names.stream().filter(alias -> !excluded.contains(alias)).toList();
  }
}
