package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.archive.ArchiveCalls.StoredRange;
import io.sampo.cluster.backup.incremental.BaseDamage;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchiveIndexTest {
  private static final UUID COLLECTION = new UUID(0, 1);
  private static final UUID OWN = new UUID(1, 1);
  private static final UUID COPY = new UUID(1, 2);
  private static final PeerId PEER = new PeerId(1);

  private static Chain.Base base(long millis) {
    return new Chain.Base("b" + millis, millis, millis, 1, millis / 10, 1);
  }

  private static List<StoredRange> ranges(UUID owner, long completeMillis, Chain.Base... bases) {
    long started = bases[0].startedMillis();
    var chain =
        ChainFixtures.withoutSession(
                COLLECTION, new UUID(2, started), "c", PEER, 60, started, List.of(bases))
            .writtenBy(PEER, new ArchiveSession(owner, owner, 1), 0);
    return ChainRanges.of(
        chain,
        PEER,
        chain
            .newestBase()
            .map(base -> new ChunkLine(base.chunk(), List.of(), completeMillis, null, false)));
  }

  private static ArchiveIndex index(List<StoredRange> some, List<StoredRange> others) {
    return new ArchiveIndex(Stream.concat(some.stream(), others.stream()).toList(), List.of());
  }

  private static List<String> listed(ArchiveIndex index) {
    return index.archives(_ -> true).getFirst().ranges().stream()
        .map(range -> range.from().toEpochMilli() + "-" + range.to().toEpochMilli())
        .toList();
  }

  @Test
  void aRangeEndsAtAHoleAndTheNextBeginsAtABase() {
    var cut = base(200).with(null, new Chain.Hole(25, 240));
    var index = index(ranges(OWN, 450, base(100), cut, base(300), base(400)), List.of());

    assertThat(listed(index)).containsExactly("100-240", "300-450");
    assertThatThrownBy(() -> index.at(250)).hasMessageContaining("lacks its chunk 25");
    assertThat(index.latest()).isEqualTo(450);
  }

  @Test
  void anEarlierBaseRestoresTheMomentsOfADamagedOne() {
    var damage = new BaseDamage("lost", false);
    var ranges =
        ranges(OWN, 350, base(100).with(damage, null), base(200), base(300).with(damage, null));

    assertThat(listed(index(ranges, List.of()))).containsExactly("200-350");
  }

  @Test
  void theLatestMomentIsNeverSilentlyOneBeforeAHole() {
    var cut = ranges(OWN, 140, base(100).with(null, new Chain.Hole(15, 140)));
    var withoutBase = ranges(OWN, 0, base(100).with(new BaseDamage("lost", false), null));

    assertThatThrownBy(() -> index(cut, List.of()).latest()).hasMessageContaining("Restorable are");
    assertThat(index(cut, ranges(OWN, 250, base(200))).latest()).isEqualTo(250);
    assertThat(index(withoutBase, ranges(OWN, 250, base(200))).latest()).isEqualTo(250);
  }

  @Test
  void aClusterSeesOfACopyOnlyWhatPrecedesItsOwnChains() {
    var both = index(ranges(COPY, 900, base(100)), ranges(OWN, 500, base(200)));

    assertThat(listed(both.withoutCopies(_ -> Optional.of(OWN))))
        .containsExactly("100-199", "200-500");
  }

  @Test
  void aThirdClusterHasToChooseBetweenACopyAndItsOriginal() {
    var both =
        index(ranges(COPY, 900, base(100)), ranges(OWN, 500, base(200)))
            .withoutCopies(_ -> Optional.empty());

    assertThatThrownBy(() -> both.at(both.latest()))
        .hasMessageContainingAll(OWN.toString(), COPY.toString());
    assertThat(both.at(150).owner()).isEqualTo(COPY);
    assertThat(both.only(OWN.toString()).at(300).owner()).isEqualTo(OWN);
  }
}
