package io.sampo.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Drops all but the warnings and errors of a thread, and of the threads that descend from it. The
 * scratch node of the warm-up needs that, because its lines would pass for those of the real node.
 */
public final class QuietThreadsFilter extends TurboFilter {
  private static final InheritableThreadLocal<AtomicBoolean> QUIET = new InheritableThreadLocal<>();

  QuietThreadsFilter() {}

  /** Quiets this thread and those that it starts, until the returned action has run. */
  public static Runnable begin() {
    var isQuiet = new AtomicBoolean(true);
    QUIET.set(isQuiet);
    return () -> isQuiet.set(false);
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable error) {
    if (level.isGreaterOrEqual(Level.WARN) || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      return FilterReply.NEUTRAL;
    }
    var isQuiet = QUIET.get();
    return isQuiet != null && isQuiet.get() ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
