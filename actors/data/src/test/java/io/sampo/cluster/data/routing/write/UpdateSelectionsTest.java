package io.sampo.cluster.data.routing.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UpdateSelectionsTest {
  private static final Condition IDS = new Condition.HasId(Set.of(PointId.num(1)));
  private static final Condition OWNER = Condition.Field.match("owner", new Condition.Match.Int(1));

  private static UpdateRequest delete(Filter filter) {
    return new UpdateRequest.Delete(new PointSelector.Matching(filter), null);
  }

  @Test
  void aCompareAndSetNamesItsPointsAndHasACondition() {
    assertThat(
            List.of(
                new UpdateRequest.Upsert(List.of(), UpdateMode.INSERT_ONLY, null, null),
                new UpdateRequest.Upsert(List.of(), UpdateMode.UPSERT, Filter.must(OWNER), null),
                new UpdateRequest.UpdateVectors(List.of(), Filter.must(OWNER), null),
                delete(Filter.must(IDS, OWNER)),
                delete(Filter.must(IDS).and(Filter.mustNot(OWNER)))))
        .allMatch(UpdateSelections::isCompareAndSet);
    assertThat(
            List.of(
                new UpdateRequest.Upsert(List.of(), UpdateMode.UPSERT, null, null),
                delete(Filter.must(OWNER)),
                delete(Filter.must(IDS)),
                delete(Filter.must(OWNER).and(Filter.mustNot(IDS)))))
        .noneMatch(UpdateSelections::isCompareAndSet);
  }
}
