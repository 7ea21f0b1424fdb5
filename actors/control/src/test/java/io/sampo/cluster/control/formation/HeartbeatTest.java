package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
  private static final MemberId MEMBER = MemberId.of(new PeerId((1L << 53) - 1), 1023);
  private static final Heartbeat FULL =
      new Heartbeat(
          MEMBER,
          Long.MAX_VALUE,
          7,
          true,
          -1,
          Optional.of(new Heartbeat.Control("pekko://sampo-control@ä:1", Long.MIN_VALUE, 3, true)),
          PeerHealth.Report.NORMAL);
  private static final Heartbeat CLOSED =
      new Heartbeat(
          MEMBER,
          0,
          0,
          false,
          0,
          Optional.empty(),
          PeerHealth.Report.NORMAL.with(PeerHealth.Mode.RECOVERY));
  private static final Heartbeat COLD =
      new Heartbeat(
          MEMBER,
          0,
          0,
          false,
          0,
          Optional.empty(),
          PeerHealth.Report.NORMAL.with(PeerHealth.Mode.COLD));
  private static final Heartbeat BARE =
      new Heartbeat(MEMBER, 0, 0, false, 0, Optional.empty(), PeerHealth.Report.NORMAL);

  @Test
  void aPeerWhoseRaftThreadIsStuckIsNoWitness() {
    var timeout = Duration.ofMillis(1500);
    var stuck = new Heartbeat(MEMBER, 0, 1500, true, 0, Optional.empty(), PeerHealth.Report.NORMAL);

    assertThat(FULL.isWitness(timeout)).isTrue();
    assertThat(stuck.isWitness(timeout)).isFalse();
  }

  @Test
  void comesBackFromItsBytes() {
    for (var heartbeat : List.of(FULL, BARE, CLOSED, COLD)) {
      assertThat(Heartbeat.read(heartbeat.toBytes())).contains(heartbeat);
    }
  }

  @Test
  void aFaultFollowsTheFieldsThatRelease040Reads() {
    var report =
        new PeerHealth.Report(
            PeerHealth.Disk.STALLED, PeerHealth.Metadata.BEHIND, PeerHealth.Mode.NORMAL);
    var sick = new Heartbeat(MEMBER, 0, 0, false, 0, Optional.empty(), report);

    assertThat(sick.toBytes()).startsWith(BARE.toBytes()).endsWith(0, 0, 0x33);
    assertThat(Heartbeat.read(sick.toBytes())).contains(sick);
  }

  @Test
  void readsTheModeOfRelease040() {
    var bytes = Arrays.copyOf(BARE.toBytes(), BARE.toBytes().length + 1);
    bytes[bytes.length - 1] = 1;

    assertThat(Heartbeat.read(bytes)).contains(CLOSED);
  }

  @Test
  void whatALaterFormatAppendsIsIgnored() {
    for (var heartbeat : List.of(FULL, BARE)) {
      var bytes = heartbeat.toBytes();
      var longer = Arrays.copyOf(bytes, bytes.length + 5);
      longer[0] = 2;
      assertThat(Heartbeat.read(longer)).contains(heartbeat);
    }
  }

  @Test
  void aTruncatedHeartbeatIsIgnored() {
    for (var heartbeat : List.of(FULL, BARE)) {
      var bytes = heartbeat.toBytes();
      for (int length = 0; length < bytes.length; length++) {
        assertThat(Heartbeat.read(Arrays.copyOf(bytes, length))).isEmpty();
      }
    }
  }

  @Test
  void garbageIsIgnored() {
    assertThat(Heartbeat.read(new byte[100])).isEmpty();
    var random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      var bytes = new byte[random.nextInt(80)];
      random.nextBytes(bytes);
      Heartbeat.read(bytes); // any result is fine as long as it does not throw
    }
  }
}
