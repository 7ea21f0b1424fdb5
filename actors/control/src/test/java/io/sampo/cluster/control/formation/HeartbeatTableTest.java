package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.formation.HeartbeatBundle.Relayed;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeartbeatTableTest {
  private final Random random = new Random(1);

  @Test
  void anyTableIsRebuiltFromItsChangesFromAnyOther() {
    var base = HeartbeatTable.EMPTY;
    for (int round = 0; round < 300; round++) {
      var members = members(1 + random.nextInt(100));
      var heartbeats = heartbeats(members);
      var table = table(members, heartbeats);

      var rebuilt = base.apply(table.changesFrom(base)).orElseThrow();

      assertThat(rebuilt.heartbeats()).isEqualTo(heartbeats);
      assertThat(rebuilt.id()).isEqualTo(table.id());
      base = rebuilt;
    }
  }

  @Test
  void changesFromAnotherBaseAreIgnored() {
    var members = members(9);
    var changes =
        table(members, heartbeats(members)).changesFrom(HeartbeatTable.healthy(members.stream()));

    assertThat(HeartbeatTable.healthy(members.stream().skip(1)).apply(changes)).isEmpty();
    assertThat(HeartbeatTable.healthy(members.reversed().stream()).apply(changes)).isPresent();
  }

  @Test
  void damagedChangesNeverThrow() {
    var members = members(30);
    var bytes = table(members, heartbeats(members)).changesFrom(HeartbeatTable.EMPTY).array();
    for (int at = 0; at < bytes.length; at++) {
      assertThat(HeartbeatTable.EMPTY.apply(ByteBuffer.wrap(Arrays.copyOf(bytes, at)))).isEmpty();
      var damaged = bytes.clone();
      damaged[at] = (byte) random.nextInt();
      var read = HeartbeatTable.EMPTY.apply(ByteBuffer.wrap(damaged));
      read.ifPresent(table -> assertThat(table.heartbeats()).hasSizeLessThan(bytes.length));
    }
  }

  private List<MemberId> members(int count) {
    return LongStream.range(0, count)
        .mapToObj(row -> new MemberId(1 + (row << 40) + random.nextInt(2)))
        .toList();
  }

  private HeartbeatTable table(List<MemberId> members, List<Relayed> heartbeats) {
    return HeartbeatTable.healthy(members.stream())
        .with(heartbeats, random.nextInt(9), number(), number());
  }

  private List<Relayed> heartbeats(List<MemberId> members) {
    return members.stream()
        .filter(_ -> random.nextInt(3) > 0)
        .map(member -> new Relayed(heartbeat(member), random.nextInt(3_000)))
        .toList();
  }

  private Heartbeat heartbeat(MemberId member) {
    var control = new Heartbeat.Control("", number(), number(), random.nextBoolean());
    return new Heartbeat(
        member,
        number(),
        number(),
        random.nextBoolean(),
        number(),
        Optional.of(control).filter(_ -> random.nextBoolean()),
        new PeerHealth.Report(
            oneOf(PeerHealth.Disk.values()),
            oneOf(PeerHealth.Metadata.values()),
            oneOf(PeerHealth.Mode.values())));
  }

  private <T> T oneOf(T[] values) {
    return values[random.nextInt(values.length)];
  }

  private long number() {
    return random.nextLong() >> random.nextInt(Long.SIZE);
  }
}
