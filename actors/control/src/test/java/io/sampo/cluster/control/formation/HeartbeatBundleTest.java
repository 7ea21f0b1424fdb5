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
  /** The bytes that 0.3.0 writes for {@link #WHOLE}. */
  private static final String RELEASED =
      "42002301000000000000000100000000000000020000000000000003010000000000000004000100"
          + "00000000000001000000010038010000000000000005000000000000000600000000000000070000"
          + "00000000000008010000000000000000000a000000000000000b01000100000009";

  /** {@link #WHOLE} with a table, as 0.4.0 writes it. */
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
  private static final HeartbeatBundle WHOLE =
      new HeartbeatBundle(
          OWN, true, Optional.of(OWN.from()), List.of(new HeartbeatBundle.Relayed(OTHER, 9)));

  @Test
  void aBundleOfTheLastReleaseIsReadUnlessItIsTruncated() {
    var bytes = HexFormat.of().parseHex(RELEASED);

    assertThat(HeartbeatBundle.read(bytes)).contains(WHOLE);
    for (int length = 0; length < bytes.length; length++) {
      assertThat(HeartbeatBundle.read(Arrays.copyOf(bytes, length))).isEmpty();
    }
  }

  @Test
  void theLastReleaseFindsItsFieldsFirst() {
    assertThat(HexFormat.of().formatHex(WHOLE.toBytes())).startsWith(RELEASED);
  }

  @Test
  void aTableIsWrittenAndReadAsRecorded() {
    var healthy = HeartbeatTable.healthy(Stream.of(OWN.from(), OTHER.from()));
    var changes = healthy.with(WHOLE.relayed(), 1, 2, 3).changesFrom(healthy);

    assertThat(HexFormat.of().formatHex(WHOLE.with(OWN, healthy.id(), changes).toBytes()))
        .isEqualTo(WITH_TABLE);
    var read = HeartbeatBundle.read(HexFormat.of().parseHex(WITH_TABLE)).orElseThrow();
    assertThat(read.knownTable()).isEqualTo(healthy.id());
    assertThat(healthy.apply(read.changes()).orElseThrow().heartbeats()).isEqualTo(WHOLE.relayed());
  }
}
