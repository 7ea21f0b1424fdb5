package io.sampo.shard.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerHealth.Contact;
import io.sampo.shard.model.PeerHealth.Disk;
import io.sampo.shard.model.PeerHealth.Metadata;
import io.sampo.shard.model.PeerHealth.Mode;
import io.sampo.shard.model.PeerHealth.Report;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HealthPolicyTest {
  private static final PeerHealth HUNG = heard(Report.NORMAL.with(Disk.STALLED));

  /** The peers that each column of the class's table stands for. */
  private static final List<List<PeerHealth>> COLUMNS =
      List.of(
          List.of(heard(Report.NORMAL.with(Disk.LOW))),
          List.of(heard(Report.NORMAL.with(Disk.FULL))),
          List.of(
              HUNG,
              heard(Report.NORMAL.with(Disk.FAILED)),
              heard(Report.NORMAL.with(Metadata.FAILED))),
          List.of(heard(Report.NORMAL.with(Metadata.NO_LEADER))),
          List.of(heard(Report.NORMAL.with(Metadata.BEHIND))),
          List.of(new PeerHealth(Contact.ONE_WAY, Report.NORMAL, Duration.ZERO)),
          List.of(new PeerHealth(Contact.REJECTED, Report.NORMAL, Duration.ZERO)),
          List.of(new PeerHealth(Contact.CUT_OFF, Report.NORMAL, Duration.ZERO)),
          List.of(heard(Report.NORMAL.with(Mode.RECOVERY))));

  private static PeerHealth heard(Report report) {
    return new PeerHealth(Contact.HEARD, report, Duration.ZERO);
  }

  private static Fitness fitness(PeerUse use, PeerHealth health, boolean hasHealthyMajority) {
    return HealthPolicy.fitness(use, health, () -> hasHealthyMajority);
  }

  private static List<PeerHealth> all() {
    var all = new ArrayList<PeerHealth>();
    for (var contact : Contact.values()) {
      for (var disk : Disk.values()) {
        for (var metadata : Metadata.values()) {
          for (var mode : Mode.values()) {
            all.add(new PeerHealth(contact, new Report(disk, metadata, mode), Duration.ZERO));
          }
        }
      }
    }
    return all;
  }

  @ParameterizedTest
  @EnumSource
  void followsTheTableInItsComment(PeerUse use) throws IOException {
    var row =
        Files.readAllLines(Path.of("src/main/java/io/sampo/shard/core/HealthPolicy.java")).stream()
            .filter(line -> line.startsWith("/// | `" + use + "`"))
            .findFirst()
            .orElseThrow()
            .split("\\|", -1);
    for (int column = 0; column < COLUMNS.size(); column++) {
      var cell = row[column + 2].strip();
      var unhealthy = cell.startsWith("last") ? Fitness.LAST_RESORT : Fitness.UNFIT;
      var expected = cell.isEmpty() ? Fitness.FIT : unhealthy;
      for (var health : COLUMNS.get(column)) {
        assertThat(fitness(use, health, true)).as("%s", health).isEqualTo(expected);
        assertThat(fitness(use, health, false))
            .as("%s, without a healthy majority", health)
            .isEqualTo(cell.endsWith("*") ? Fitness.FIT : expected);
      }
    }
    assertThat(fitness(use, PeerHealth.HEALTHY, true)).isEqualTo(Fitness.FIT);
    assertThat(fitness(use, PeerHealth.UNKNOWN, false)).isEqualTo(Fitness.UNFIT);
  }

  @Test
  void aPeerThatIsNotAwaitedIsNotReady() {
    assertThat(all())
        .filteredOn(health -> fitness(PeerUse.APPLY, health, false) == Fitness.UNFIT)
        .isNotEmpty()
        .allMatch(health -> fitness(PeerUse.READY, health, false) == Fitness.UNFIT);
  }

  @Test
  void theLastReplicaIsReadWhileItsPeerIsHeard() {
    assertThat(all())
        .filteredOn(health -> health.contact() != Contact.SILENT)
        .allMatch(health -> fitness(PeerUse.READ, health, true) != Fitness.UNFIT);
  }

  @ParameterizedTest
  @EnumSource
  void aDiskFaultThatAllPeersShareTakesNoneOutOfService(Disk disk) {
    var health = heard(Report.NORMAL.with(disk));
    boolean hasHealthyMajority = HealthPolicy.isHealthyMajority(List.of(health, health, health));

    for (var use : List.of(PeerUse.READY, PeerUse.READ, PeerUse.REPLICATE, PeerUse.HOLD)) {
      assertThat(fitness(use, health, hasHealthyMajority)).as("%s", use).isEqualTo(Fitness.FIT);
    }
  }

  @Test
  void aHealthyMajorityLeavesOutSilentAndSickVoters() {
    var healthy = PeerHealth.HEALTHY;

    assertThat(HealthPolicy.isHealthyMajority(List.of(healthy, healthy, HUNG))).isTrue();
    assertThat(HealthPolicy.isHealthyMajority(List.of(healthy, HUNG))).isFalse();
    assertThat(HealthPolicy.isHealthyMajority(List.of(healthy, PeerHealth.UNKNOWN, HUNG)))
        .isFalse();
  }

  /** A voter is up (+), silent (-), reachable in one direction only (>) or sick (s). */
  @ParameterizedTest
  @CsvSource({
    "+, false, MAJORITY",
    "++-, false, MAJORITY",
    "+--, false, MINORITY",
    "+>>, true, MINORITY",
    "++---, true, MINORITY",
    "sss, false, MAJORITY",
    "+-, false, HALF",
    "+>, false, HALF",
    "+s, false, HALF",
    "++--, false, HALF",
    "++--, true, MAJORITY",
    "+---, false, MINORITY"
  })
  void onlyAnExactHalfWithoutAWitnessActsAlone(String voters, boolean hasWitness, Reach expected) {
    var health =
        voters
            .chars()
            .mapToObj(voter ->
                switch (voter) {
                  case '+' -> PeerHealth.HEALTHY;
                  case '>' -> new PeerHealth(Contact.ONE_WAY, Report.NORMAL, Duration.ZERO);
                  case 's' -> HUNG;
                  default -> PeerHealth.UNKNOWN;
                })
            .toList();

    assertThat(HealthPolicy.reach(health, () -> hasWitness, () -> false)).isEqualTo(expected);
  }
}
