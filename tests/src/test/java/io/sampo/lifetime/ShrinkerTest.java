package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Options;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  private static final Plan PLAN = Plan.draw(1, Options.parse("lifetime --steps 200"));

  @Test
  void keepsOnlyTheStepsThatAFailureNeeds() {
    var needed = List.of(Step.CREATE_INDEX, Step.SETTINGS, Step.UPDATE_VECTORS);
    Function<List<Plan>, List<Failure>> runner =
        plans -> plans.stream().flatMap(plan -> failAfter(needed, plan).stream()).toList();

    var shrunk = Shrinker.shrink(failAfter(needed, PLAN).orElseThrow(), 8, runner);

    assertThat(shrunk.plan().entries()).map(Plan.Entry::step).isEqualTo(needed);
    assertThat(shrunk.plan().entries())
        .noneMatch(entry -> entry.overlaps() || entry.kill() != null);
  }

  @Test
  void ignoresOtherFailuresAndGivesUp() {
    var failure = new Failure(PLAN, "one", "", List.of());
    var rounds = new AtomicInteger();
    Function<List<Plan>, List<Failure>> runner =
        plans -> {
          rounds.incrementAndGet();
          return plans.stream().map(plan -> new Failure(plan, "another", "", List.of())).toList();
        };

    assertThat(Shrinker.shrink(failure, 100, runner)).isSameAs(failure);
    assertThat(rounds).hasValue(2);
  }

  private static Optional<Failure> failAfter(List<Step> needed, Plan plan) {
    int found = 0;
    for (int i = 0; i < plan.entries().size(); i++) {
      if (plan.entries().get(i).step() == needed.get(found) && ++found == needed.size()) {
        var done = plan.with(plan.entries().subList(0, i + 1));
        return Optional.of(new Failure(done, "one", "", List.of()));
      }
    }
    return Optional.empty();
  }
}
