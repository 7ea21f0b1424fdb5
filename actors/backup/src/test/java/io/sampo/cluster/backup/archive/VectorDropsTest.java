package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class VectorDropsTest {
  private static final ShardLog FIRST = new ShardLog(new ShardId(0), 0, null);
  private static final ShardLog SECOND = new ShardLog(new ShardId(1), 0, null);
  private static final ShardLog REMOVED = new ShardLog(new ShardId(2), 0, null);

  /** The leader of the first shard has a clock that is ahead. */
  private static final VectorDrops DROPS =
      VectorDrops.of(List.of(drop(FIRST, 90), drop(SECOND, 50)), List.of(FIRST, SECOND));

  @Test
  void ordersAWriteByTheDropOfItsOwnShard() {
    assertThat(DROPS.after(SECOND, write(49))).containsExactly("v");
    assertThat(DROPS.after(SECOND, write(51))).isEmpty();
    assertThat(DROPS.after(FIRST, write(51))).containsExactly("v");
  }

  @Test
  void voidsTheWritesOfAShardThatWasRemovedBeforeTheDrop() {
    assertThat(DROPS.after(REMOVED, write(10))).containsExactly("v");
    assertThat(DROPS.after(REMOVED, write(91))).isEmpty();
  }

  @Test
  void voidsOnlyTheShardsOfTheBaseThatWerePinnedBeforeTheDrop() {
    Function<ShardLog, VersionVector> inBase =
        log -> log.equals(SECOND) ? VersionVector.NONE.with(stamp(50)) : VersionVector.NONE;

    assertThat(DROPS.afterBase(FIRST::equals, inBase)).containsExactly("v");
    assertThat(DROPS.afterBase(SECOND::equals, inBase)).isEmpty();
    assertThat(DROPS.afterBase(REMOVED::equals, inBase)).containsExactly("v");
  }

  private static VectorDrops.Drop drop(ShardLog log, long time) {
    return new VectorDrops.Drop(log, "v", stamp(time), Instant.ofEpochMilli(time));
  }

  private static FeedOperation write(long time) {
    return new FeedOperation(
        stamp(time),
        new UpdateOperation.Upsert(List.of()),
        Origin.CLIENT,
        Instant.ofEpochMilli(time));
  }

  private static Stamp stamp(long time) {
    return new Stamp(new PeerId(1), 1, time, time);
  }
}
