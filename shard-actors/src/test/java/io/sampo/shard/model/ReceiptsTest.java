package io.sampo.shard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiptsTest {
  private static final long WINDOW_MILLIS = Receipts.WINDOW.toMillis();
  private static final List<ShardId> RING = List.of(new ShardId(0), new ShardId(1), new ShardId(5));

  @Test
  void findsOnlyTheSamePartOfTheSameRequest() {
    var id = part(keyed(1), 0);
    var receipts = Receipts.NONE.with(List.of(receipt(id, 0)));

    assertThat(receipts.find(id)).contains(receipt(id, 0));
    assertThat(receipts.find(part(keyed(2), 0))).isEmpty();
    assertThat(receipts.find(part(keyed(1), 1))).isEmpty();
    assertThat(receipts.find(id.withChunk(1))).isEmpty();
    assertThat(receipts.find(part(new RequestId(8, 1, 0, 0L), 0))).isEmpty();
  }

  @Test
  void dropsKeysOnlyAfterTheWindow() {
    int count = 3 * Receipts.MAX_RECEIPTS;
    int perWindow = 2 * Receipts.MIN_RECEIPTS;

    var receipts = keys(count, WINDOW_MILLIS / perWindow);

    assertThat(receipts.find(part(keyed(count - perWindow), 0))).isPresent();
    assertThat(receipts.find(part(keyed(count - 2 * perWindow), 0))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1L << 38, -1L << 38})
  void keepsTheNewestKeysWhenTheClockJumps(long jumpMillis) {
    var receipts = keys(3 * Receipts.MIN_RECEIPTS, jumpMillis);

    for (int i = 2 * Receipts.MIN_RECEIPTS; i < 3 * Receipts.MIN_RECEIPTS; i++) {
      assertThat(receipts.find(part(keyed(i), 0))).isPresent();
    }
  }

  @Test
  void remembersTheLatestKeysWithinABound() {
    int count = 3 * Receipts.MAX_RECEIPTS;
    var receipts = keys(count, 1);

    assertThat(receipts.find(part(keyed(count - Receipts.MAX_RECEIPTS), 0))).isPresent();
    assertThat(receipts.toList()).hasSizeLessThan(2 * Receipts.MAX_RECEIPTS);
  }

  @Test
  void dropsFinishedRequestsAndKeepsRunningOnesAndKeys() {
    var running = part(new RequestId(2, 1, 1, null), 0);
    var key = part(keyed(1), 0);
    var finished =
        IntStream.range(0, 3 * Receipts.MAX_RECEIPTS)
            .mapToObj(i -> receipt(part(new RequestId(1, i, i, null), 0), 1))
            .toList();

    var receipts = Receipts.NONE.with(List.of(receipt(running, 0), receipt(key, 0))).with(finished);

    assertThat(receipts.find(running)).isPresent();
    assertThat(receipts.find(key)).isPresent();
    assertThat(receipts.toList()).hasSizeLessThan(32);
  }

  @Test
  void aSliceKeepsARingWithGaps() {
    assertThat(RingSlice.of(new ShardId(1), RING).ring()).isEqualTo(RING);
  }

  private static Receipts keys(int count, long intervalMillis) {
    return Receipts.NONE.with(
        IntStream.range(0, count)
            .mapToObj(i -> receipt(part(keyed(i), 0), i * intervalMillis))
            .toList());
  }

  private static RequestId keyed(long number) {
    return new RequestId(7, number, 0, 0L);
  }

  private static WriteId part(RequestId request, int shard) {
    return new WriteId(request, List.of(RingSlice.of(new ShardId(shard), RING)), 0);
  }

  private static Receipt receipt(WriteId id, long millis) {
    return new Receipt(id, WriteEffect.NONE, millis);
  }
}
