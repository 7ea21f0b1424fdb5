package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonChecksumTest {
  private static final byte[] PLAIN =
      "{\"peers\":[17],\"replicas\":2}".getBytes(StandardCharsets.UTF_8);
  private static final ShardKeyPlacement VALUE = new ShardKeyPlacement(List.of(17L), 2);

  private static Optional<ShardKeyPlacement> read(byte[] content) {
    try {
      JsonChecksum.verify(content);
      return Optional.of(CatalogCodec.read(content, ShardKeyPlacement.class));
    } catch (BadSnapshotException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  @Test
  void anObjectIsReadWithOrWithoutAChecksum() {
    assertThat(read(PLAIN)).contains(VALUE);
    assertThat(read(JsonChecksum.add(PLAIN))).contains(VALUE);
  }

  @Test
  void noFlippedBitOrLostTailYieldsAnotherValue() {
    var stored = JsonChecksum.add(PLAIN);
    for (int bit = 0; bit < 8 * stored.length; bit++) {
      var flipped = stored.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));

      assertThat(read(flipped).orElse(VALUE)).as("bit %d", bit).isEqualTo(VALUE);
      assertThat(read(Arrays.copyOf(stored, bit / 8))).isEmpty();
    }
  }
}
