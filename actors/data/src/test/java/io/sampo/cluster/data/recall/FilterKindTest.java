package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FilterKindTest {
  private static final Condition IDS = new Condition.HasId(Set.of(PointId.num(1)));
  private static final Condition OTHER = new Condition.HasVector("v");

  @Test
  void ignoresTheExclusionOfInputPointsAndSkipsRescoring() {
    assertThat(FilterKind.of(Filter.ALL.and(Filter.mustNot(IDS)))).isEqualTo(FilterKind.UNFILTERED);
    assertThat(FilterKind.of(Filter.mustNot(IDS).and(Filter.must(OTHER))))
        .isEqualTo(FilterKind.FILTERED);
    assertThat(FilterKind.of(Filter.mustNot(OTHER))).isEqualTo(FilterKind.FILTERED);
    assertThat(FilterKind.of(Filter.must(IDS).and(Filter.must(OTHER)))).isEqualTo(FilterKind.BY_ID);
  }
}
