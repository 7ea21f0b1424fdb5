package io.sampo.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sampo.storage.shard.ViewLostException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class BrokenResponseFilterTest {
  private static final String BROKEN =
      "Response stream for [POST /collections/c/points/query] failed with 'x'. Aborting connection.";

  @Test
  void onlyAResponseThatBreaksOffWithoutAFaultBecomesAWarning() {
    var context = new LoggerContext();
    var events = new ListAppender<ILoggingEvent>();
    events.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(events);
    context.addTurboFilter(new BrokenResponseFilter());
    var pekko = context.getLogger("org.apache.pekko.actor.ActorSystemImpl");
    var lost = new ViewLostException();

    pekko.error(BROKEN, new CompletionException(lost));
    pekko.error(BROKEN, new IllegalStateException());
    pekko.error("Another failure", lost);

    assertThat(events.list)
        .map(event -> event.getLevel() + " " + event.getFormattedMessage())
        .containsExactly(
            "WARN The response to POST /collections/c/points/query broke off: " + lost.getMessage(),
            "ERROR " + BROKEN,
            "ERROR Another failure");
  }
}
