package io.sampo.cluster.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.raft.RaftGroup;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandSizesTest {
  @Test
  void splitsCommandsThatCannotBeCompressedIntoPartsThatFitTheRaftLog() {
    var random = new Random(1);
    var commands =
        IntStream.range(0, 500)
            .mapToObj(n ->
                StandbyKey.switchover(new UUID(0, n))
                    .set(new SwitchoverPoint(cursor(random, 600), n)))
            .toList();

    var parts = CommandSizes.split(commands);

    assertThat(parts.stream().flatMap(List::stream)).containsExactlyElementsOf(commands);
    assertThat(parts)
        .allSatisfy(
            part -> assertThat(packedBytes(part)).isLessThan(RaftGroup.MAX_OPERATION_BYTES));
  }

  @Test
  void storesALongCursorOnlyIfItCanBeCompressed() {
    assertThat(CommandSizes.storable("A".repeat(400_000))).isNotNull();
    assertThat(CommandSizes.storable("A".repeat(1_000_000))).isNull();
    assertThat(CommandSizes.storable(cursor(new Random(1), RaftGroup.MAX_OPERATION_BYTES)))
        .isNull();
  }

  private static int packedBytes(List<CatalogCommand> part) {
    var change = new CatalogCommand.ChangeStandby(null, null, 0, part);
    return RaftLogEntryCodec.packedBytes(CatalogCodec.write(change, CatalogCommand.class));
  }

  private static String cursor(Random random, int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().encodeToString(bytes);
  }
}
