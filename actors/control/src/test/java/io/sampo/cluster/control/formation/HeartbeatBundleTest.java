package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeartbeatBundleTest {
  /** A bundle that relays {@link #RELAYED}, as 0.4.0 and 0.5.0 write it. */
  private static final String WITH_TABLE =
      "420023010000000000000001000000000000000200000000000000030100000000000000040001000000"
          + "000000000100000000825ea749fc7947de825ea749fc7947de0400000002020202020210020404021a02"
          + "0406020a020400020e0204000202020400020402040002140204000216020400000002020204";

  private static final Heartbeat OWN =
      new Heartbeat(new MemberId(1), 2, 3, true, 4, Optional.empty(), PeerHealth.Report.NORMAL);
  private static final Heartbeat OTHER =
      new Heartbeat(
          new MemberId(5),
          6,
          7,
          false,
          8,
          Optional.of(new Heartbeat.Control("", 10, 11, true)),
          PeerHealth.Report.NORMAL.with(PeerHealth.Mode.COLD));
  private static final List<HeartbeatBundle.Relayed> RELAYED =
      List.of(new HeartbeatBundle.Relayed(OTHER, 9));

  @Test
  void aTruncatedBundleIsNotRead() {
    var bytes = HexFormat.of().parseHex(WITH_TABLE);
    int tableStart = bytes.length - HeartbeatBundle.read(bytes).orElseThrow().changes().remaining();

    for (int length = 0; length < tableStart; length++) {
      assertThat(HeartbeatBundle.read(Arrays.copyOf(bytes, length))).isEmpty();
    }
  }

  @Test
  void aTableIsWrittenAndReadAsRecorded() {
    var healthy = HeartbeatTable.healthy(Stream.of(OWN.from(), OTHER.from()));
    var changes = healthy.with(RELAYED, 1, 2, 3).changesFrom(healthy);
    var bundle = new HeartbeatBundle(OWN, true, Optional.of(OWN.from()), healthy.id(), changes);

    assertThat(HexFormat.of().formatHex(bundle.toBytes())).isEqualTo(WITH_TABLE);
    var read = HeartbeatBundle.read(HexFormat.of().parseHex(WITH_TABLE)).orElseThrow();
    assertThat(read.knownTable()).isEqualTo(healthy.id());
    assertThat(healthy.apply(read.changes()).orElseThrow().heartbeats()).isEqualTo(RELAYED);
  }
}
