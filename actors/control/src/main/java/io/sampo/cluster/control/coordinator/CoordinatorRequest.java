package io.sampo.cluster.control.coordinator;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/**
 * A catalog command addressed to the coordinator. It travels as JSON, so fields may only be added.
 *
 * @param id an idempotency key, equal in all retries
 * @param origin the peer whose clock defines the deadline
 * @param deadline the latest time at which execution may start
 * @param firstSentAt in a retry, the origin's catalog index at the first attempt.
 */
public record CoordinatorRequest(
    UUID id,
    CatalogCommand command,
    PeerId origin,
    @JsonProperty("deadlineMillis")
        @JsonSerialize(converter = ToMillis.class)
        @JsonDeserialize(converter = FromMillis.class)
        Instant deadline,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long firstSentAt) {
  static final class ToMillis extends StdConverter<Instant, Long> {
    @Override
    public Long convert(Instant moment) {
      return moment.toEpochMilli();
    }
  }

  static final class FromMillis extends StdConverter<Long, Instant> {
    @Override
    public Instant convert(Long millis) {
      return Instant.ofEpochMilli(millis);
    }
  }

  /**
   * Sends the request to the coordinator or its proxy. Fails after the timeout, even if the actor
   * system terminates meanwhile.
   */
  public CompletionStage<Coordinator.Response> ask(
      ActorRef<Coordinator.Command> coordinator, ActorSystem<?> system, Duration limit) {
    try {
      return AskPattern.<Coordinator.Command, Coordinator.Response>ask(
              coordinator,
              replyTo -> new Coordinator.Command.Execute(this, replyTo),
              limit,
              system.scheduler())
          .toCompletableFuture()
          .orTimeout(limit.toMillis() + 1, TimeUnit.MILLISECONDS);
    } catch (IllegalStateException e) { // the actor system has just terminated
      return CompletableFuture.failedFuture(e);
    }
  }
}
