package io.sampo.cluster.data.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeQuotaEnforcerTest {
  private static final long SECOND = 1_000_000_000;

  private @Nullable String kept;
  private int memory;
  private int disk;
  private long now;
  private final NodeQuotaEnforcer quotas =
      new NodeQuotaEnforcer(
          new QuotaConfig(true, null, 90, null),
          () -> kept == null ? Map.of() : Map.of(CatalogState.QUOTAS_KEY, kept),
          () -> new ResourceUsage(OptionalInt.of(memory), OptionalInt.of(disk)),
          () -> now);

  private void store(QuotaConfig config) {
    var command = NodeQuotaEnforcer.change(config);
    assertThat(command.key()).isEqualTo(CatalogState.QUOTAS_KEY);
    kept = command.json();
  }

  private Optional<String> rejectionAt(int diskPercent) {
    disk = diskPercent;
    now += SECOND;
    return quotas.rejection(null).map(Rejection::text);
  }

  @Test
  void aReachedLimitHoldsUntilUsageIsWellBelowIt() {
    assertThat(rejectionAt(89)).isEmpty();
    assertThat(rejectionAt(95))
        .contains(
            "Insufficient storage: Disk usage is at 95% of total capacity, exceeding the configured"
                + " limit of 90%. Help: Reduce disk usage (e.g. delete points or drop collections),"
                + " or raise `max_disk_usage_percent` in the global quota config.");
    assertThat(rejectionAt(86).orElseThrow()).contains("has to fall to 85%");
    assertThat(quotas.status().diskExceeded()).isTrue();
    assertThat(rejectionAt(85)).isEmpty();
    assertThat(rejectionAt(86)).isEmpty();
  }

  @Test
  void newLimitsReplaceThoseOfTheStart() {
    assertThat(rejectionAt(95)).isPresent();
    store(new QuotaConfig(true, 50, null, 0));
    assertThat(kept)
        .isEqualTo(
            "{\"enabled\":true,\"max_resident_memory_percent\":50,\"release_margin_percent\":0}");
    assertThat(rejectionAt(95)).isEmpty();
    memory = 50;
    assertThat(rejectionAt(95).orElseThrow()).contains("Resident memory usage is at 50%");
    assertThat(quotas.status().diskExceeded()).isNull();
  }

  @Test
  void anInvalidStoredConfigurationIsIgnoredUntilItIsReplaced() {
    for (var json :
        List.of(
            "null",
            "[1]",
            "{\"other\": 1}",
            "{\"enabled\": true, \"max_disk_usage_percent\": 0}",
            "{\"enabled\": true, \"max_disk_usage_percent\": 101}",
            "{\"enabled\": true, \"max_resident_memory_percent\": -1}",
            "{\"enabled\": true, \"release_margin_percent\": 1000}")) {
      kept = json;
      assertThat(rejectionAt(10)).as(json).isEmpty();
      assertThat(rejectionAt(95)).as(json).isPresent();
    }
    store(QuotaConfig.NONE);
    assertThat(rejectionAt(95)).isEmpty();
  }

  @Test
  void aCollectionMayHaveALimitOfItsOwn() {
    store(QuotaConfig.NONE);
    memory = 30;
    assertThat(quotas.rejection(31L)).isEmpty();
    assertThat(quotas.rejection(30L).orElseThrow().text()).contains("strict mode config");
  }

  @Test
  void aFullPeerRejectsWritesToItsCollectionsAtEveryPeer() {
    var others =
        new PeerQuotaChecker(
            quotas,
            () -> CompletableFuture.completedFuture(Map.of(new PeerId(2), quotas.peerUsage())),
            () -> now);
    disk = 95;

    assertThat(others.admit(heldBy(1))).isCompleted();
    assertThatThrownBy(others.admit(heldBy(2)).toCompletableFuture()::join)
        .hasMessageContainingAll("Insufficient storage: Disk usage is at 95%", "Peer: 2");

    disk = 10;
    now += SECOND;
    assertThat(others.admit(heldBy(2))).isCompleted();
  }

  private static CollectionEntry heldBy(long peer) {
    return CatalogFixtures.entry(
        CatalogFixtures.with(List.of(Map.of(peer, ReplicaState.ACTIVE)), List.of()));
  }
}
