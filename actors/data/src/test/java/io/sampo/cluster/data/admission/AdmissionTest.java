package io.sampo.cluster.data.admission;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.write.RepetitionExemption;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final CollectionEntry ENTRY = CatalogFixtures.entry(CatalogFixtures.withShards(1));

  private final List<String> events = new ArrayList<>();

  /** A step that records its check, and may reject the request. */
  private AdmissionStep step(String name, boolean rejects) {
    Supplier<CompletionStage<?>> check =
        () -> {
          events.add(name);
          if (rejects) {
            throw new RejectedException(new Rejection.BadRequest(name));
          }
          return Admission.PASSED;
        };
    return new AdmissionStep() {
      @Override
      public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
        return next.updateAfter(update, check);
      }
    };
  }

  private CompletionStage<List<UpdateResult>> update(boolean isRepeated, AdmissionStep... steps) {
    return new Admission(List.of(steps))
        .update(
            new IncomingUpdate(
                ENTRY,
                null,
                List.of(),
                UpdateFixtures.WAIT,
                new RepetitionExemption("key", _ -> completedFuture(isRepeated)),
                (_, _) -> {
                  events.add("write");
                  return completedFuture(List.of());
                }));
  }

  @Test
  void anUpdateRunsAfterAllStepsInTheirOrder() {
    assertThat(update(false, step("a", false), new IndexAdviceStep(), step("b", false)))
        .isCompleted();
    assertThat(events).containsExactly("a", "b", "write");
  }

  @Test
  void theFirstErrorEndsAnUpdate() {
    assertThat(update(false, step("a", true), step("b", true))).isCompletedExceptionally();
    assertThat(events).containsExactly("a");
  }

  @Test
  void aRepetitionSkipsTheCheckThatFailedAndAllLaterOnes() {
    assertThat(update(true, step("a", true), step("b", true))).isCompleted();
    assertThat(events).containsExactly("a", "write");
  }

  @Test
  void aReadPassesStepsThatActOnlyOnUpdates() {
    var count = new PointRead.Count(null, true, null);
    var read = IncomingRead.of(ENTRY, count, ReadOptions.DEFAULT, _ -> completedFuture(7L));

    assertThat(new Admission(List.of(step("a", true))).read(read)).isCompletedWithValue(7L);
  }
}
