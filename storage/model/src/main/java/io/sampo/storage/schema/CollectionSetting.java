package io.sampo.storage.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The declaration of one of Sampo's own collection settings. Official clients reject unknown
 * fields, so a client sets it as a key of the collection's {@code metadata}.
 *
 * <p>To add a setting, add a constant here. Validation, storage and the reference page all follow
 * from it.
 *
 * @param documentation Markdown for the reference page
 */
public record CollectionSetting<T>(
    String key,
    SettingType<T> type,
    T defaultValue,
    List<Constraint<T>> constraints,
    String documentation) {

  /**
   * A rule that relates a value to the rest of the configuration. It is checked whenever either
   * changes.
   *
   * @param description completes the sentence "The value must ..."
   */
  public record Constraint<T>(String description, BiPredicate<T, CollectionConfig> holds) {}

  /** The key of a creation request's metadata that names the source of a fork. It is no setting. */
  public static final String FORK_OF = "sampo_fork_of";

  private static final List<CollectionSetting<?>> DECLARED = new ArrayList<>();

  public static final CollectionSetting<Integer> MIN_IN_SYNC =
      declare(
          new CollectionSetting<>(
              "sampo_min_in_sync",
              SettingType.integerFrom(1),
              1,
              List.of(
                  new Constraint<>(
                      "not exceed `replication_factor`",
                      (replicas, config) -> replicas <= config.params().replicationFactor())),
              """
              The number of in-sync replicas that a shard needs to accept writes, like Kafka's
              `min.insync.replicas`. With fewer, a write is rejected before it has any effect.
              """));

  public static final CollectionSetting<String> CONSISTENCY =
      declare(
          new CollectionSetting<>(
              "sampo_consistency",
              SettingType.oneOf("eventual", "linearizable"),
              "eventual",
              List.of(),
              """
              With `"linearizable"`, reads by id, writes and compare-and-set of a point are
              linearizable, and peers that are cut off from the majority reject them. With
              `"eventual"`, each request chooses its guarantees with `ordering` and `consistency`.
              """));

  public static final CollectionSetting<Map<String, Object>> EXPIRY =
      declare(
          new CollectionSetting<>(
              "sampo_expiry",
              Expiry.TYPE,
              Map.of(),
              List.of(),
              """
              A point [expires](../guides/expiry.md) `after_sec` seconds after the datetime in its
              payload at `field`. Reads and updates no longer see it, and it is deleted soon
              afterwards. With `{}`, no point expires.
              """));

  public static final CollectionSetting<Double> RECALL =
      declare(
          new CollectionSetting<>(
              "sampo_recall",
              SettingType.zeroOrBetween(0.5, 0.999),
              0.0,
              List.of(),
              """
              The [recall target](../guides/recall.md#set-a-target) of searches without `hnsw_ef`. Each
              peer gives them the narrowest beam that has met it. With `0`, the beam is `ef_construct`.
              """));

  public static final CollectionSetting<Map<String, Object>> CHANGES =
      declare(
          new CollectionSetting<>(
              "sampo_changes",
              SettingType.seconds("retain_sec", "archive"),
              Map.of(),
              List.of(),
              """
              Enables the [change stream](../guides/changes.md). Peers retain the collection's
              operations for `retain_sec` seconds, if they have the space. With `{}`, it is off.
              Unless `archive` is `false`, they are also archived in the backup store, with base
              backups, for a [restore to a moment](../operations/archives.md).
              """));

  private static <T> CollectionSetting<T> declare(CollectionSetting<T> setting) {
    DECLARED.add(setting);
    return setting;
  }

  /** Returns all settings in the order of their declaration. */
  public static List<CollectionSetting<?>> all() {
    return Collections.unmodifiableList(DECLARED);
  }

  /**
   * Converts a JSON value.
   *
   * @throws InvalidSettingException if the setting does not accept it
   */
  T parse(Object value) {
    return type.parser()
        .apply(value)
        .orElseThrow(() -> new InvalidSettingException(key, "be " + type.description()));
  }

  /** Throws {@link InvalidSettingException} if the value in effect breaks a constraint. */
  void checkConstraints(CollectionConfig config) {
    var value = config.settings().get(this);
    for (var constraint : constraints) {
      if (!constraint.holds().test(value, config)) {
        throw new InvalidSettingException(
            key, constraint.description() + ", but would be " + value);
      }
    }
  }
}
