package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Reservation;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class PostingListsTest {
  private final PostingLists lists =
      new PostingLists(new IndexHeapAccounting(Reservation.UNLIMITED, Long.MAX_VALUE));

  @Test
  void aListHasAllItsRowsAtEveryLength() {
    int bound = 100_000;
    var even = RoaringBitmap.bitmapOf(IntStream.range(0, bound / 2).map(i -> 2 * i).toArray());
    var expected = new RoaringBitmap();
    for (int row = 3; row < bound; row += 199) {
      lists.add(0, row);
      lists.add(0, row);
      expected.add(row);

      var set = new RowSet(bound);
      lists.addTo(set, 0);
      assertThat(set.toBitmap().toArray()).isEqualTo(expected.toArray());
      assertThat(lists.rows(0).toArray()).isEqualTo(expected.toArray());
      assertThat(lists.count(0)).isEqualTo(expected.getCardinality());
      assertThat(lists.count(0, PostingListReader.Subset.of(even)))
          .isEqualTo(RoaringBitmap.andCardinality(expected, even));
    }
  }

  @Test
  void aBatchMayHaveManyNewAndRepeatedTerms() {
    var terms = IntStream.range(0, 200).map(i -> i / 2).toArray();

    lists.addAll(terms, terms.length, 4);
    lists.addAll(terms, 2, 7);

    assertThat(lists.rows(0).toArray()).containsExactly(4, 7);
    assertThat(lists.rows(1).toArray()).containsExactly(4);
    assertThat(lists.rows(99).toArray()).containsExactly(4);
  }
}
