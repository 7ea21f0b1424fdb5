package io.sampo.shard.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HistorySearchTest {
  private static final ReplicaId ID = new ReplicaId(new UUID(1, 1), new ShardId(0));

  private final List<ReplicaEvent> events = new ArrayList<>();
  private long first = 1;
  private int decoded;
  private VersionVector all = VersionVector.NONE;

  private final HistorySearch search =
      new HistorySearch(
          new RetainedWalReader() {
            @Override
            public long firstRetained(String persistenceId) {
              return first;
            }

            @Override
            public long lastLogged(String persistenceId) {
              return events.size();
            }

            @Override
            public boolean read(
                String persistenceId, long from, long to, Predicate<ReplicaEvent> sink) {
              for (var event : events.subList((int) from - 1, (int) to)) {
                decoded++;
                if (!sink.test(event)) {
                  break;
                }
              }
              return true;
            }
          });

  private void log(int peer, long tick) {
    var stamp = new Stamp(new PeerId(peer), 1, tick, tick);
    events.add(
        new OperationLogged(
            events.size() + 1,
            stamp,
            new UpdateOperation.DeletePoints(List.of(PointId.num(tick)))));
    all = all.with(stamp);
  }

  /** Reads pages until one is empty. */
  private List<Stamp> readAll(VersionVector wanted, int pagePoints) {
    var stamps = new ArrayList<Stamp>();
    var known = VersionVector.NONE;
    while (!known.covers(wanted)) {
      var page =
          search.find(
              ID,
              VersionToWalOffsetIndex.NONE,
              new HistorySearch.Query(known, wanted, 1 << 20, pagePoints),
              Deadline.in("test", Duration.ofDays(1)));
      if (page.isEmpty()) {
        break;
      }
      assertThat(page).hasSizeLessThanOrEqualTo(pagePoints);
      for (var operation : page) {
        stamps.add(operation.stamp());
        known = known.with(operation.stamp());
      }
    }
    return stamps;
  }

  @Test
  void returnsEachWritersOperationsInOrderHoweverTheyWereLogged() {
    var ticks = new ArrayList<>(IntStream.range(0, 90).boxed().toList());
    Collections.shuffle(ticks, new Random(1));
    ticks.forEach(number -> log(number % 3, number / 3 + 1));

    var byWriter =
        readAll(all, 7).stream()
            .collect(
                Collectors.groupingBy(
                    Stamp::peer, Collectors.mapping(Stamp::tick, Collectors.toList())));

    assertThat(byWriter.values())
        .hasSize(3)
        .containsOnly(LongStream.rangeClosed(1, 30).boxed().toList());
  }

  @Test
  void returnsNothingThatFollowsAnEvictedOperationOrIsNotWanted() {
    log(1, 1);
    log(1, 2);
    log(2, 1);
    var wanted = all;
    log(3, 1);
    first = 2;

    assertThat(readAll(wanted, 10)).extracting(Stamp::peer).containsExactly(new PeerId(2));
  }

  @Test
  void aReaderThatContinuesDecodesEachEventOnce() {
    LongStream.rangeClosed(1, 1000).forEach(tick -> log(1, tick));

    assertThat(readAll(all, 10)).hasSize(1000);
    assertThat(decoded).isEqualTo(1000);
  }
}
