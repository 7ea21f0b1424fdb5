package io.sampo.cluster.control.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.CollectionSettings;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.Expiry;
import io.sampo.storage.schema.IgnoredSetting;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how the {@code sampo_} keys of a collection's metadata are changed and stored. */
class CollectionSettingsTest {
  private static final String MIN_IN_SYNC = "sampo_min_in_sync";
  private static final String EXPIRY = "sampo_expiry";
  private static final String CONSISTENCY = "sampo_consistency";
  private static final Map<String, @Nullable Object> BOTH =
      Map.of(MIN_IN_SYNC, 2L, CONSISTENCY, "linearizable");

  /** Returns a collection with three replicas, as an older release stored it. */
  private static CollectionConfig stored(@Nullable Map<String, @Nullable Object> metadata) {
    return patch(MetadataFixtures.collection("c", metadata).config(), 3, null);
  }

  private static CollectionConfig patch(
      CollectionConfig config,
      @Nullable Integer replicas,
      @Nullable Map<String, @Nullable Object> metadata) {
    var params = new CollectionDiff.ParamsDiff(replicas, null, null, null, null, null, null);
    return ConfigChanges.merge(
        config, new CollectionDiff(null, null, null, null, params, null, null, metadata, null));
  }

  private static String rejected(ThrowingCallable change) {
    var thrown = catchThrowable(change);
    assertThat(thrown).isInstanceOf(RejectedException.class);
    return ((RejectedException) thrown).rejection().text();
  }

  private static String json(CollectionConfig config) {
    return new String(CatalogCodec.write(config, CollectionConfig.class), UTF_8);
  }

  private static CollectionConfig read(String json) {
    return CatalogCodec.read(json.getBytes(UTF_8), CollectionConfig.class);
  }

  @Test
  void settingTakesEffectUntilItsKeyIsRemoved() {
    var set = patch(stored(null), null, BOTH);
    assertThat(set.settings().minInSync()).isEqualTo(2);
    assertThat(set.settings().isLinearizable()).isTrue();
    assertThat(set.metadata()).isEqualTo(BOTH);

    var removed = patch(set, null, Collections.singletonMap(MIN_IN_SYNC, null));
    assertThat(removed.settings().minInSync()).isEqualTo(1);
    assertThat(removed.settings().isLinearizable()).isTrue();
    assertThat(removed.metadata()).containsOnlyKeys(CONSISTENCY);
  }

  @Test
  void valuesOfOlderReleasesTakeEffectOnlyWhenSetAgain() {
    var old = read(json(stored(BOTH)));
    var updated = patch(old, 1, Map.of("owner", "me"));
    assertThat(updated.settings()).isEqualTo(CollectionSettings.DEFAULTS);

    var set = patch(old, null, Map.of(MIN_IN_SYNC, 2L));
    assertThat(set).isNotEqualTo(old);
    assertThat(set.settings().minInSync()).isEqualTo(2);
    assertThat(set.settings().isLinearizable()).isFalse();
  }

  @Test
  void invalidValueOfOlderReleaseDoesNotBlockOtherUpdates() {
    var old = stored(Map.of(MIN_IN_SYNC, "many"));
    assertThat(patch(old, null, Map.of("sampo_owner", "me")).metadata())
        .isEqualTo(Map.of(MIN_IN_SYNC, "many", "sampo_owner", "me"));
  }

  @Test
  void settingsSurviveStorageAndEveryOtherChange() {
    var config = patch(stored(null), null, BOTH);
    var vector = new NewVector.Dense(2, Distance.DOT, false, null);
    assertThat(
            List.of(
                read(json(config)),
                config.withShardNumber(4),
                config.withOptimizers(OptimizersConfig.DEFAULTS),
                patch(config, 2, Map.of("owner", "me")),
                ConfigChanges.addVector(config, "more", vector),
                ConfigChanges.dropVector(config, "more")))
        .extracting(CollectionConfig::settings)
        .containsOnly(new CollectionSettings(Map.of(MIN_IN_SYNC, 2, CONSISTENCY, "linearizable")));
  }

  @Test
  void storesSettingsOnlyIfSomeAreInEffect() {
    assertThat(json(stored(BOTH))).doesNotContain("settings");
    assertThat(json(patch(stored(null), null, BOTH)))
        .contains("\"settings\":{\"sampo_consistency\":\"linearizable\",\"sampo_min_in_sync\":2}");
  }

  @Test
  void dropsUnknownAndRejectsInvalidStoredSettings() {
    var json = json(patch(stored(null), null, Map.of(MIN_IN_SYNC, 2L)));
    assertThat(read(json.replace(MIN_IN_SYNC, "sampo_later")).settings())
        .isEqualTo(CollectionSettings.DEFAULTS);
    assertThatThrownBy(() -> read(json.replace("sync\":2", "sync\":0")))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(MIN_IN_SYNC);
  }

  @Test
  void rejectsInvalidValues() {
    var tooLarge = BigInteger.ONE.shiftLeft(63);
    for (var value : List.of(0L, -1L, (1L << 32) + 2, tooLarge, 1.5, "2", true, List.of(2L))) {
      assertThat(rejected(() -> patch(stored(null), null, Map.of(MIN_IN_SYNC, value))))
          .endsWith("`metadata.sampo_min_in_sync` must be an integer of at least 1");
    }
    for (var value : List.of("strong", "Linearizable", "", 1L, Map.of())) {
      assertThat(rejected(() -> patch(stored(null), null, Map.of(CONSISTENCY, value))))
          .endsWith("must be `\"eventual\"` or `\"linearizable\"`");
    }
  }

  @Test
  void expiryIsStoredAsItsJsonAndEndsWithAnEmptyObject() {
    var value = Map.of("field", "meta.seen_at", "after_sec", 60L);
    var set = read(json(patch(stored(null), null, Map.of(EXPIRY, value))));

    assertThat(set.settings().expiry()).contains(new Expiry("meta.seen_at", Duration.ofMinutes(1)));
    assertThat(json(set))
        .contains("\"settings\":{\"sampo_expiry\":{\"after_sec\":60,\"field\":\"meta.seen_at\"}}");
    assertThat(patch(set, null, Map.of(EXPIRY, Map.of())).settings().expiry()).isEmpty();
  }

  @Test
  void wholeFloatsAreStoredAsIntegers() {
    Map<String, @Nullable Object> floats =
        Map.of(
            MIN_IN_SYNC,
            2.0,
            EXPIRY,
            Map.of("field", "at", "after_sec", 60.0),
            "sampo_changes",
            Map.of("retain_sec", 3600.0));

    assertThat(patch(stored(null), null, floats).settings().values())
        .isEqualTo(
            Map.of(
                MIN_IN_SYNC,
                2,
                EXPIRY,
                Map.of("field", "at", "after_sec", 60L),
                "sampo_changes",
                Map.of("retain_sec", 3600L)));
  }

  @Test
  void expiryFieldIsAPayloadPath() {
    for (var field : List.of("at", "größe.1-a_", "\"@timestamp\"", "a.\"b. c\".d")) {
      var value = Map.of("field", field, "after_sec", 0L);
      var expiry = patch(stored(null), null, Map.of(EXPIRY, value)).settings().expiry();

      assertThat(JsonPath.parse(expiry.orElseThrow().field())).contains(JsonPath.of(field));
    }
  }

  @Test
  void rejectsInvalidExpiry() {
    for (var value :
        List.of(
            60L,
            "at",
            List.of(),
            Map.of("field", "at"),
            Map.of("after_sec", 60L),
            Map.of("field", "at", "after_sec", -1L),
            Map.of("field", "at", "after_sec", 1.5),
            Map.of("field", "at", "after_sec", "60"),
            Map.of("field", "at", "after_sec", 1L << 31),
            Map.of("field", "", "after_sec", 60L),
            Map.of("field", "a..b", "after_sec", 60L),
            Map.of("field", "a[]", "after_sec", 60L),
            Map.of("field", "a".repeat(256), "after_sec", 60L),
            Map.of("field", 1L, "after_sec", 60L),
            Map.of("field", "at", "after_sec", 60L, "default_sec", 1L))) {
      assertThat(rejected(() -> patch(stored(null), null, Map.of(EXPIRY, value))))
          .contains("`metadata.sampo_expiry` must be", "after_sec");
    }
  }

  @Test
  void minInSyncNeverExceedsTheReplicationFactor() {
    var three = patch(stored(null), null, Map.of(MIN_IN_SYNC, 3L));
    assertThat(rejected(() -> patch(three, null, Map.of(MIN_IN_SYNC, 4L))))
        .contains("must not exceed `replication_factor`");
    assertThat(rejected(() -> patch(three, 2, null)))
        .contains("must not exceed `replication_factor`");
    assertThat(patch(three, 2, Map.of(MIN_IN_SYNC, 2L)).settings().minInSync()).isEqualTo(2);
  }

  @Test
  void reportsOldValuesAndTyposButNotOtherKeys() {
    var old = stored(Map.of(MIN_IN_SYNC, 2L, "sampo_owner", "me", "x".repeat(100_000), 1L));
    var config = patch(old, null, Map.of(CONSISTENCY, "eventual", "Sampo_Consistancy", "x"));

    assertThat(IgnoredSetting.in(config))
        .satisfiesExactly(
            first -> assertThat(first.description()).contains(MIN_IN_SYNC, "stored before"),
            second -> assertThat(second.remedy()).contains(CONSISTENCY));
  }

  @Test
  void reportsTheKeyOfAForkInAnUpdate() {
    var config = patch(stored(Map.of()), null, Map.of("sampo_fork_of", "other"));

    assertThat(IgnoredSetting.in(config))
        .singleElement()
        .satisfies(ignored ->
            assertThat(ignored.description()).contains("sampo_fork_of", "creates a collection"));
  }

  @Test
  void declarationsAreConsistent() {
    assertThat(CollectionSetting.all()).extracting(CollectionSetting::key).doesNotHaveDuplicates();
    for (var setting : CollectionSetting.all()) {
      assertThat(setting.key()).startsWith("sampo_");
      assertThat(setting.type().parser().apply(setting.defaultValue())).isPresent();
    }
  }
}
