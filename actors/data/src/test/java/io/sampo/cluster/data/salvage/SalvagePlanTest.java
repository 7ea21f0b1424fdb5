package io.sampo.cluster.data.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.salvage.SalvagePlan.Holding;
import io.sampo.cluster.data.salvage.SalvagePlan.Keeper;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each digit stands for the operation with that number. */
class SalvagePlanTest {
  private static List<Stamp> stamps(String digits) {
    return digits
        .chars()
        .mapToObj(digit -> new Stamp(new PeerId(1), 1, digit - '0', digit))
        .toList();
  }

  private static VersionVector operations(String digits) {
    return stamps(digits).stream()
        .reduce(VersionVector.NONE, VersionVector::with, VersionVector::with);
  }

  /** A question mark is a lost manifest, which a donor follows with its last operation. */
  private static Holding holding(String flushed, String logged) {
    return flushed.startsWith("?")
        ? new Holding(
            Optional.empty(), operations(logged), stamps(flushed.substring(1)).stream().findAny())
        : new Holding(Optional.of(operations(flushed)), operations(logged), Optional.empty());
  }

  @Test
  void aDonorWithoutAManifestDoesNotHideWhatAStaleOneLacks() {
    var keeper = new Keeper(holding("?", ""), stamps("234"), OptionalLong.of(0), false);

    var plan = new SalvagePlan(keeper, List.of(holding("?4", ""), holding("12", "")));

    assertThat(plan.target()).isEqualTo(operations("1234"));
    assertThat(stamps("1234").stream().filter(plan::needs)).isEqualTo(stamps("34"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // The keeper's files, WAL, history and lost records; the donor's files and WAL; the plan
    "equal replicas,              123, '', '',  0, 123, '',  both,   '', 0",
    "a stale donor,               123, '', 3,   0, 1,   '',  keeper, '', 0",
    "history updates the donor,   123, '', 123, 0, 1,   '',  both,   23, 0",
    "the donor has not flushed,   123, '', '',  0, '',  123, both,   123, 0",
    "an emptied donor,            123, '', 123, 0, '',  '',  keeper, '', 0",
    "unacknowledged writes,       12,  '', '',  0, 12,  3,   both,   '', 0",
    "different gaps,              1,   34, 34,  2, 1,   24,  both,   2,  0",
    "the same gap,                1,   34, 34,  1, 1,   34,  both,   '', 1",
    "the donor flushed the gap,   1,   3,  3,   1, 123, '',  donor,  '', 0",
    "a donor from before the gap, 1,   3,  3,   1, 1,   '',  both,   '', 1",
    "no manifest here,            ?,   '', 234, 0, 12,  '',  both,   34, 0",
    "nothing dates the keeper,    ?,   '', 4,   0, 12,  '',  keeper, '', 0",
    "no manifest there,           123, '', 23,  0, ?2,  '',  both,   3,  0",
    "nothing dates the donor,     123, '', 3,   0, ?1,  '',  keeper, '', 0"
  })
  void aReplicaIsCurrentOnlyIfAllThatItLacksCanBeReplayed(
      String name,
      String flushed,
      String logged,
      String history,
      long lost,
      String donorFlushed,
      String donorLogged,
      String current,
      String replayed,
      long staysLost) {
    var own = holding(flushed, logged);
    var keeper = new Keeper(own, stamps(history), OptionalLong.of(lost), false);
    var donor = holding(donorFlushed, donorLogged);

    var plan = new SalvagePlan(keeper, List.of(donor));

    assertThat(plan.isCurrent(own)).as(name).isEqualTo(!current.equals("donor"));
    assertThat(plan.isCurrent(donor)).isEqualTo(!current.equals("keeper"));
    assertThat(stamps("1234").stream().filter(plan::needs)).isEqualTo(stamps(replayed));
    assertThat(plan.lostRecords()).hasValue(staysLost);
  }
}
