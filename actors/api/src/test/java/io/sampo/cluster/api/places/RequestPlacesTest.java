package io.sampo.cluster.api.places;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RequestPlacesTest {
  private static final int OPEN = 1024;
  private static final Holder BUSY = new Holder("c", 1, 1);

  private final RequestPlaces places = new RequestPlaces(OPEN);

  /** Takes places until one is refused; {@code holders} gets the number of each. */
  private Deque<Place> flood(IntFunction<Holder> holders) {
    var taken = new ArrayDeque<Place>();
    try {
      while (taken.size() < 2 * OPEN) {
        taken.add(places.take(holders.apply(taken.size())));
      }
    } catch (TooBusyException _) {
      // The flood has reached its limit.
    }
    return taken;
  }

  static Stream<Holder> newcomers() {
    return Stream.of(new Holder("other", 1, 1), new Holder("c", 2, 1), new Holder("c", 1, 2));
  }

  @Test
  void aHolderAloneGetsTheOpenPlacesAgainAndAgain() {
    for (int round = 0; round < 2; round++) {
      var taken = flood(_ -> BUSY);
      assertThat(taken).hasSize(OPEN);
      taken.forEach(Place::close);
      taken.forEach(Place::close);
    }
  }

  @ParameterizedTest
  @MethodSource("newcomers")
  void anotherCollectionClientOrTenantGetsPlacesBesideAFlood(Holder newcomer) {
    flood(_ -> BUSY);

    assertThat(flood(_ -> newcomer)).hasSizeGreaterThanOrEqualTo(32);
  }

  @Test
  void aClientCannotTakeAllByNamingManyCollections() {
    flood(i -> new Holder("c" + i, 1, i));

    assertThat(flood(_ -> new Holder("c0", 2, 0))).isNotEmpty();
  }

  @Test
  void aCollectionCannotTakeAllThroughManyClients() {
    flood(i -> new Holder("c", i, i));

    assertThat(flood(_ -> new Holder("other", 0, 0))).isNotEmpty();
  }

  @Test
  void thirtyTenantTokensThatTakeAllTheyCanLeaveAPlaceForTheNext() {
    for (int i = 0; i <= 30; i++) {
      var tenant = new Holder("c", i, i);
      assertThat(flood(_ -> tenant)).as("tenant %d", i).isNotEmpty();
    }
  }

  @Test
  void theReserveIsBounded() {
    assertThat(flood(i -> new Holder("c" + i, i, i))).hasSize(OPEN + 264);
  }

  @ParameterizedTest
  @MethodSource("newcomers")
  void freedPlacesGoToTheHolderWithFewer(Holder newcomer) {
    var first = flood(_ -> BUSY);
    var second = flood(_ -> newcomer);

    for (int i = 0; i < OPEN; i++) {
      first.remove().close();
      first.addAll(flood(_ -> BUSY));
      second.addAll(flood(_ -> newcomer));
    }

    assertThat(second).hasSizeGreaterThanOrEqualTo(OPEN / 2);
    assertThat(first).hasSizeGreaterThanOrEqualTo(OPEN / 4);
  }

  @Test
  void aRequestLosesItsPlaceIfItTurnsOutToBelongToTheFlood() {
    var taken = flood(_ -> BUSY);
    var undecoded = places.take(new Holder(null, 1, Holder.UNKNOWN_TENANT));

    assertThatThrownBy(() -> undecoded.moveTo(BUSY)).isInstanceOf(TooBusyException.class);

    undecoded.close();
    taken.forEach(Place::close);
    assertThat(flood(_ -> BUSY)).hasSize(OPEN);
  }
}
