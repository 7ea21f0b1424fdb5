package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.Origin;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChunkCodecTest {
  private static final Chunk CHUNK =
      new Chunk(
          "cursor",
          List.of(),
          List.of(
              section(new ShardKey.Name("../a\n"), 2000, new UpdateOperation.DeleteVectorName("v")),
              section(null, 1000, new UpdateOperation.DeletePoints(List.of(PointId.num(7))))));

  private static Chunk.Section section(
      @Nullable ShardKey key, long millis, UpdateOperation update) {
    var stamp = new Stamp(new PeerId(1), 2, 3, millis << 16);
    return new Chunk.Section(
        new ShardLog(new ShardId(4), 5, key),
        List.of(new FeedOperation(stamp, update, Origin.EXPIRY, Instant.ofEpochMilli(millis))));
  }

  @Test
  void readsWhatItWrote() throws BadSnapshotException {
    assertThat(ChunkCodec.read(ChunkCodec.write(CHUNK))).isEqualTo(CHUNK);
  }

  @Test
  void detectsEveryChangedByteAndEveryTruncation() {
    var bytes = ChunkCodec.write(CHUNK);
    for (int at = 0; at < bytes.length; at++) {
      var changed = bytes.clone();
      changed[at] ^= 0x40;
      var truncated = Arrays.copyOf(bytes, at);

      assertThatThrownBy(() -> ChunkCodec.read(changed)).isInstanceOf(BadSnapshotException.class);
      assertThatThrownBy(() -> ChunkCodec.read(truncated)).isInstanceOf(BadSnapshotException.class);
    }
  }

  @Test
  void namesAChunkAfterItsContent() {
    var name = CHUNK.name(12, 7, 3000, -1, null);

    assertThat(name.file()).isEqualTo("0000000012_7_3000_1000_ov_ffffffff.chunk");
    assertThat(ChunkName.parse(name.file())).contains(name);
    assertThat(ChunkName.parse(name.file() + ".new")).isEmpty();
  }

  @Test
  void aBufferGrowsBeyondTheEstimateAndIsReused() {
    var name = new UpdateOperation.DeleteVectorName("v".repeat(100_000));
    var large = new Chunk("", List.of(), List.of(section(null, 1, name)));
    try (var buffer = new ChunkBuffer()) {
      for (var chunk : List.of(CHUNK, large, CHUNK)) {
        var encoded = buffer.encode(chunk);
        var stored = new byte[encoded.remaining()];
        encoded.get(stored);
        assertThat(stored).isEqualTo(ChunkCodec.write(chunk));
      }
    }
  }
}
