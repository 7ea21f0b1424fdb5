package io.sampo.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.sampo.cluster.api.access.AccessLostException;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Replaces Pekko's error and stack trace for a response that breaks off with a one-line warning, if
 * the cause is no fault of the server: the token has expired, or a shard is briefly unavailable.
 */
final class BrokenResponseFilter extends TurboFilter {
  private static final Pattern BROKEN =
      Pattern.compile("Response stream for \\[(.*?)] failed with");

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String message,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    if (failure == null || message == null || !isExpected(Futures.cause(failure))) {
      return FilterReply.NEUTRAL;
    }
    var broken = BROKEN.matcher(message);
    if (!broken.lookingAt()) {
      return FilterReply.NEUTRAL;
    }
    logger
        .getLoggerContext()
        .getLogger(BrokenResponseFilter.class)
        .warn(
            "The response to {} broke off: {}",
            broken.group(1),
            Futures.cause(failure).getMessage());
    return FilterReply.DENY;
  }

  private static boolean isExpected(Throwable cause) {
    return cause instanceof AccessLostException
        || (cause instanceof RejectedException rejected
            && (rejected.rejection() instanceof Rejection.ShardUnavailable
                || rejected.rejection() instanceof Rejection.Unavailable));
  }
}
