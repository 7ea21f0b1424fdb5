package io.sampo.cluster.data.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.data.feed.ReaderPlaces.Reader;
import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReaderPlacesTest {
  private static final int CAPACITY = 12;
  private static final Holder BUSY = new Holder("c", 1, 1);

  private final ReaderPlaces places = new ReaderPlaces(CAPACITY);

  /** Takes places until one is refused; {@code holders} gets the number of each. */
  private List<Reader> flood(IntFunction<Holder> holders) {
    var taken = new ArrayList<Reader>();
    try {
      while (taken.size() < 2 * CAPACITY) {
        taken.add(places.take(holders.apply(taken.size())));
      }
    } catch (RejectedException _) {
      // The flood has reached its limit.
    }
    return taken;
  }

  private static List<Reader> displaced(List<Reader> readers) {
    return readers.stream().filter(reader -> reader.displaced().isDone()).toList();
  }

  static Stream<Holder> newcomers() {
    return Stream.of(new Holder("other", 1, 1), new Holder("c", 2, 1), new Holder("c", 1, 2));
  }

  @ParameterizedTest
  @MethodSource("newcomers")
  void aNewcomerDisplacesTheOldestReadersUntilItHasHalf(Holder newcomer) {
    var first = flood(_ -> BUSY);
    assertThat(first).hasSize(CAPACITY);
    assertThat(displaced(first)).isEmpty();

    var second = flood(_ -> newcomer);

    assertThat(second).hasSize(CAPACITY / 2);
    assertThat(displaced(first)).isEqualTo(first.subList(0, CAPACITY / 2));
    assertThat(flood(_ -> BUSY)).isEmpty();
    Stream.concat(first.stream(), second.stream()).forEach(Reader::close);
    assertThat(flood(_ -> BUSY)).hasSize(CAPACITY);
  }

  @Test
  void equalReadersDoNotDisplaceEachOtherButYieldToAnotherCollection() {
    var tenants = flood(i -> new Holder("c", i, i));
    assertThat(tenants).hasSize(CAPACITY);

    assertThat(flood(_ -> new Holder("other", -1, 0))).hasSize(3);
  }

  @Test
  void aClientCannotTakeAllByFollowingManyCollections() {
    assertThat(flood(i -> new Holder("c" + i, 1, 0))).hasSize(CAPACITY);

    assertThat(flood(_ -> new Holder("c0", 2, 0))).isNotEmpty();
  }

  @Test
  void displacedReadersThatHaveNotRespondedAreBounded() {
    var newcomer = new Holder("other", 2, 2);
    var first = flood(_ -> BUSY);
    for (int i = 0; i < CAPACITY; i++) {
      places.take(newcomer).close();
      places.take(BUSY);
    }

    assertThatThrownBy(() -> places.take(newcomer)).hasMessageContaining("too many requests");
    first.getFirst().close();
    assertThat(flood(_ -> newcomer)).hasSize(1);
  }
}
