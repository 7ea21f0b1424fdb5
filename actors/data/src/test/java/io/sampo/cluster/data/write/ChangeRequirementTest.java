package io.sampo.cluster.data.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChangeRequirementTest {
  private static final UpdateOptions REQUIRED =
      UpdateFixtures.withHeader(RequestHeaders.REQUIRE_CHANGE, "true");
  private static final UpdateRequest BY_FILTER =
      new UpdateRequest.Delete(new PointSelector.Matching(Filter.ALL), null);
  private static final UpdateRequest BY_ID =
      new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(1))), null);
  private static final List<UpdateRequest> BATCH = List.of(BY_ID, BY_FILTER);

  private static UpdateResult changed(@Nullable Long points) {
    return new UpdateResult(7L, UpdateResult.Status.COMPLETED, points);
  }

  private static void assertRejected(
      ThrowingCallable call, Class<? extends Rejection> type, String text) {
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(call)
        .withMessageContaining(text)
        .extracting(RejectedException::rejection)
        .isInstanceOf(type);
  }

  @Test
  void onlyAConditionalUpdateWithoutChangesFails() {
    assertThat(UpdateExecutor.requireChange(BATCH, 0, REQUIRED, changed(null)))
        .isEqualTo(changed(null));
    assertThat(UpdateExecutor.requireChange(BATCH, 1, REQUIRED, changed(1L)))
        .isEqualTo(changed(1L));
    assertThat(UpdateExecutor.requireChange(BATCH, 1, UpdateFixtures.WAIT, changed(0L)))
        .isEqualTo(changed(0L));
    assertRejected(
        () -> UpdateExecutor.requireChange(BATCH, 1, REQUIRED, changed(0L)),
        Rejection.ConditionNotMet.class,
        "operations[1] changed no point");
  }

  @Test
  void unknownCountIsNeitherSuccessNorAFailedCondition() {
    assertRejected(
        () -> UpdateExecutor.requireChange(BATCH, 1, REQUIRED, changed(null)),
        Rejection.Unavailable.class,
        "unknown");
  }
}
