package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.ShardKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Deletion} that can be undone. The peers keep its files for as long as the catalog has
 * it, in a metadata key. A second key has its {@link Definition}, which can be large.
 *
 * @param id the catalog index just before the deletion
 * @param key null if the whole collection was deleted
 * @param shards as in {@link Deletion}
 * @param peers those that had a replica
 */
public record KeptDeletion(
    long id,
    long deletedMillis,
    UUID uuid,
    String collection,
    @Nullable ShardKey key,
    List<Integer> shards,
    List<Long> peers) {
  private static final String PREFIX = VolumeRules.PREFIX + "kept/";
  private static final String DEFINITIONS = VolumeRules.PREFIX + "definitions/";

  /**
   * What the catalog has lost by the deletion.
   *
   * @param entry the collection, with only the deleted shards
   * @param placements the JSON of each {@link ShardKeyPlacement}, by key as messages show it
   */
  record Definition(CollectionEntry entry, List<String> aliases, Map<String, String> placements) {}

  /** Returns all that a catalog has, newest first. */
  public static List<KeptDeletion> in(CatalogState state) {
    return startingWith(state, PREFIX);
  }

  private static List<KeptDeletion> startingWith(CatalogState state, String prefix) {
    return VolumeRules.keys(state, prefix).stream()
        .flatMap(name -> state.value(name, KeptDeletion.class).stream())
        .sorted(Comparator.comparingLong(KeptDeletion::id).reversed())
        .toList();
  }

  public static Optional<KeptDeletion> find(CatalogState state, long id) {
    return in(state).stream().filter(kept -> kept.id == id).findAny();
  }

  /** Returns the one for the files of an incarnation, which a deletion has removed. */
  public static Optional<KeptDeletion> of(CatalogState state, Deletion deletion, long incarnation) {
    return startingWith(state, PREFIX + deletion.collection()).stream()
        .filter(kept -> incarnation < kept.id && kept.id < deletion.index())
        .filter(kept -> kept.shards.equals(deletion.shards()))
        .findFirst();
  }

  /** Returns the {@link #name} of each that a catalog has, without decoding any. */
  public static List<String> names(CatalogState state) {
    return VolumeRules.keys(state, PREFIX).stream()
        .map(key -> key.substring(PREFIX.length()))
        .toList();
  }

  /** Returns the name of its folder on each peer, and of its metadata keys. */
  public String name() {
    return uuid + "-" + id;
  }

  /**
   * Returns the id for a restore under this name. If the whole collection returns to its place, it
   * keeps the upper half of its id, by which a standby {@linkplain #isSameLineage recognizes} it.
   */
  public UUID restoredId(String name, UUID random) {
    return key == null && name.equals(collection)
        ? new UUID(uuid.getMostSignificantBits(), random.getLeastSignificantBits())
        : random;
  }

  /** Returns true if only deletions and their undoing lie between the two collections. */
  public static boolean isSameLineage(UUID one, UUID other) {
    return one.getMostSignificantBits() == other.getMostSignificantBits();
  }

  /** Returns the collection as it was, with only the deleted shards. */
  public CollectionEntry entry(CatalogState state) {
    return definition(state).entry();
  }

  Definition definition(CatalogState state) {
    return state.value(definitionKey(), Definition.class).orElseThrow();
  }

  String ownKey() {
    return PREFIX + name();
  }

  String definitionKey() {
    return DEFINITIONS + name();
  }
}
