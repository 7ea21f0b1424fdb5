package io.sampo.cluster.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.wire.ConnectError;
import io.sampo.cluster.wire.ConnectError.Kind;
import io.sampo.runtime.CertificateTerm;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerHealth.Contact;
import io.sampo.shard.model.PeerHealth.Report;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster has the peers 1, 2 and 3, and peer 1 makes the diagnosis. */
class DiagnosisTest {

  private static final PeerId SELF = new PeerId(1);
  private static final Duration LONG = Duration.ofSeconds(15);
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private final Map<Long, Member> members = new TreeMap<>();
  private final List<Observation> told = new ArrayList<>();
  private final Map<PeerId, Duration> skews = new HashMap<>();
  private List<CertificateTerm> certificates = List.of();

  DiagnosisTest() {
    LongStream.of(1, 2, 3).forEach(id -> set(id, Contact.HEARD, Report.NORMAL, LONG, null));
  }

  private void set(long id, Contact contact, Report report, Duration age, @Nullable Kind kind) {
    var health = new PeerHealth(contact, report, age);
    members.put(
        id, new Member(new PeerId(id), "http://p" + id, true, health, age, error(kind), false));
  }

  private static @Nullable ConnectError error(@Nullable Kind kind) {
    return kind == null ? null : new ConnectError(kind, "reason");
  }

  private void silent(long id, @Nullable Kind kind) {
    set(id, Contact.SILENT, Report.NORMAL, LONG, kind);
  }

  /** Adds another peer's observation, in which it cannot connect to the targets. */
  private void tell(long from, boolean heard, Kind kind, long... targets) {
    var contacts =
        LongStream.of(targets)
            .mapToObj(to -> new Observation.Contact(to, heard, error(kind)))
            .toList();
    told.add(new Observation(from, 0, contacts, null, List.of(), List.of()));
  }

  private List<Finding> findings() {
    var all = List.copyOf(members.values());
    var own = Observation.of(SELF, all, null, certificates, NOW);
    var observations = Stream.concat(Stream.of(own), told.stream()).toList();
    return Diagnosis.of(new Facts(SELF, all, observations, skews, Duration.ofMillis(1500)));
  }

  private Finding only(String id) {
    assertThat(findings()).extracting(Finding::id).containsExactly(id);
    return findings().getFirst();
  }

  @Test
  void aHealthyClusterHasNoFinding() {
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "LOW, CURRENT, DISK_LOW",
    "FULL, FAILED, DISK_FULL",
    "STALLED, BEHIND, DISK_STALLED",
    "FAILED, FAILED, DISK_FAILED",
    "OK, BEHIND, METADATA_BEHIND",
    "OK, FAILED, RAFT_FAILED"
  })
  void namesTheCauseInAHeartbeatWithoutItsSymptoms(
      PeerHealth.Disk disk, PeerHealth.Metadata metadata, Cause cause) {
    set(3, Contact.HEARD, Report.NORMAL.with(disk).with(metadata), LONG, null);

    assertThat(only(cause + "/3").description()).startsWith("Peer 3 ").doesNotContain("down");
  }

  @Test
  void aStandaloneNodeIsNotToldToDrain() {
    members.clear();
    var health = new PeerHealth(Contact.HEARD, Report.NORMAL.with(PeerHealth.Disk.FULL), LONG);
    members.put(1L, new Member(SELF, null, true, health, Duration.ZERO, null, false));

    assertThat(only("DISK_FULL/1").remedy()).contains("Enlarge").doesNotContain("drain");
  }

  @ParameterizedTest
  @CsvSource({
    "REFUSED, PEER_DOWN",
    "CLOSED, PEER_DOWN",
    "UNREACHABLE, PEER_UNREACHABLE",
    "UNRESOLVED, NAME_UNRESOLVED",
    "STRANGER, STRANGER_AT_ADDRESS",
    "WRONG_KEY, WRONG_API_KEY",
    "CERTIFICATE_EXPIRED, CERTIFICATE_EXPIRED",
    "CERTIFICATE_UNTRUSTED, CERTIFICATE_UNTRUSTED",
    "OWN_CERTIFICATE_REJECTED, CERTIFICATE_UNTRUSTED"
  })
  void namesThePeerThatNoOtherReaches(Kind kind, Cause cause) {
    silent(3, kind);
    tell(2, false, kind, 3);

    only(cause + "/3");
  }

  @ParameterizedTest
  @CsvSource({
    "WRONG_KEY, WRONG_API_KEY, 'has a different API key than peers 2, 3'",
    "OWN_CERTIFICATE_REJECTED, CERTIFICATE_UNTRUSTED, 'is not trusted by peers 2, 3'",
    "CERTIFICATE_UNTRUSTED, CERTIFICATE_UNTRUSTED, 'does not trust the certificate of peers 2, 3'"
  })
  void aPeerThatAllOthersRejectNamesItself(Kind kind, Cause cause, String text) {
    silent(2, kind);
    silent(3, kind);

    assertThat(only(cause + "/1").description()).endsWith(text);
  }

  @Test
  void aPeerKnowsThatItIsRejectedForItsExpiredCertificate() {
    certificates = List.of(new CertificateTerm("CN=a", NOW.minusSeconds(1)));
    silent(2, Kind.OWN_CERTIFICATE_REJECTED);
    silent(3, Kind.OWN_CERTIFICATE_REJECTED);

    var finding = only("CERTIFICATE_EXPIRED/1");
    assertThat(finding.description()).endsWith("CN=a expired at 2026-12-31T23:59:59Z");
    assertThat(finding.links()).hasSize(2);
  }

  @Test
  void warnsFourteenDaysBeforeACertificateExpires() {
    var limit = NOW.plus(Duration.ofDays(14));
    certificates = List.of(new CertificateTerm("CN=a", limit.plusSeconds(1)));
    assertThat(findings()).isEmpty();

    certificates = List.of(new CertificateTerm("CN=a", limit.minusSeconds(1)));
    only("CERTIFICATE_EXPIRING/1");
  }

  @Test
  void aBlockedPortIsOneFindingAtAHealthyPeer() {
    set(3, Contact.ONE_WAY, Report.NORMAL.with(PeerHealth.Metadata.BEHIND), LONG, Kind.UNREACHABLE);
    tell(2, true, Kind.UNREACHABLE, 3);

    assertThat(only("LINK_BLOCKED/3").description()).contains("to it from peers 1, 2");
  }

  @Test
  void aPeerLearnsThatItsOwnPortIsBlocked() {
    silent(2, null);
    silent(3, null);
    tell(2, true, Kind.UNREACHABLE, 1);
    tell(3, true, Kind.UNREACHABLE, 1);

    only("LINK_BLOCKED/1");
  }

  @Test
  void aPeerThatCannotConnectToAnyOtherIsTheOneToBlame() {
    silent(3, null);
    tell(3, true, Kind.UNREACHABLE, 1, 2);

    assertThat(only("LINK_BLOCKED/3").description()).contains("from it to peers 1, 2");
  }

  @Test
  void aLinkBetweenTwoOtherPeersIsNamedWithItsDirection() {
    tell(2, true, Kind.REFUSED, 3);

    assertThat(only("LINK_BLOCKED/3").links())
        .containsExactly(new Finding.Link(new PeerId(2), new PeerId(3)));
  }

  @Test
  void aPeerThatAnotherHearsIsNotDown() {
    silent(3, Kind.REFUSED);
    tell(2, true, Kind.REFUSED);

    only("LINK_BLOCKED/3");
  }

  @Test
  void observationsFromBeforeAStopOrReturnShowNoBlockedLink() {
    set(3, Contact.SILENT, Report.NORMAL, Duration.ofSeconds(7), Kind.REFUSED);
    told.add(new Observation(2, 6000, List.of(), null, List.of(), List.of()));
    assertThat(only("PEER_DOWN/3").remedy())
        .isEqualTo("Restart it. If it is gone for good, run 'sampo drain 3'");

    told.clear();
    set(3, Contact.HEARD, Report.NORMAL, Duration.ofSeconds(1), null);
    tell(2, false, Kind.REFUSED, 3);
    assertThat(findings()).isEmpty();
  }

  @Test
  void withoutAMajorityNoDrainIsAdvised() {
    silent(2, Kind.REFUSED);
    silent(3, null);

    assertThat(findings()).hasSize(2).allMatch(one -> one.remedy().startsWith("Start a majority"));
  }

  @Test
  void theMajorityDecidesWhoseClockIsWrong() {
    skews.put(new PeerId(3), Duration.ofMinutes(-2));
    assertThat(only("CLOCK_SKEW/3").description()).contains("120 s behind");

    skews.put(new PeerId(2), Duration.ofMinutes(-2).plusMillis(30));
    assertThat(only("CLOCK_SKEW/1").description()).contains("ahead of those of most peers");

    members.remove(2L);
    assertThat(only("CLOCK_SKEW/3").description()).contains("behind that of peer 1");
  }

  @Test
  void peerWithoutTheKeyIsNamedWhoeverHasNoticedIt() {
    var health = new PeerHealth(Contact.HEARD, Report.NORMAL, LONG);
    members.put(2L, new Member(new PeerId(2), "http://p2", true, health, LONG, null, true));
    assertThat(only("API_KEY_MISSING/2").description()).contains("http://p2");

    told.add(new Observation(3, 0, List.of(), null, List.of(), List.of(1L, 2L)));
    assertThat(findings())
        .extracting(Finding::id)
        .containsExactly("API_KEY_MISSING/1", "API_KEY_MISSING/2");
  }
}
