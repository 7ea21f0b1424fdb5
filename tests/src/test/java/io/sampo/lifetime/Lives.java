package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lives on two sites that act side by side. One that has failed takes no further part. */
record Lives(List<SiteLife> members, BiConsumer<SiteLife, RuntimeException> onFailure) {
  /** Each restore lists the whole store and adds an archive to it, so their cost is quadratic. */
  private static final int MAX_RESTORING = 8;

  List<SiteLife> living() {
    return members.stream().filter(one -> !one.hasFailed()).toList();
  }

  Lives where(Predicate<SiteLife> condition) {
    return new Lives(living().stream().filter(condition).toList(), onFailure);
  }

  /** Draws the lives that restore moments in one step. */
  Lives drawRestoring(Dice dice) {
    var drawn = new ArrayList<>(living());
    var own = dice.fork();
    while (drawn.size() > MAX_RESTORING) {
      drawn.remove(own.below(drawn.size()));
    }
    return new Lives(drawn, onFailure);
  }

  void forEach(Consumer<SiteLife> action) {
    Waits.inParallel(living(), one -> attempt(one, action));
  }

  /** Like {@link #forEach}, and returns the result of each life. */
  <T> Function<SiteLife, T> map(Function<SiteLife, T> action) {
    var results = new ConcurrentHashMap<SiteLife, T>();
    forEach(one -> results.put(one, action.apply(one)));
    return one -> Objects.requireNonNull(results.get(one));
  }

  private void attempt(SiteLife one, Consumer<SiteLife> action) {
    try {
      action.accept(one);
    } catch (RuntimeException e) {
      onFailure.accept(one, e);
    }
  }

  /** Ends all lives, because a step of the sites has failed. */
  void failAll(RuntimeException cause) {
    living().forEach(one -> onFailure.accept(one, cause));
  }
}
