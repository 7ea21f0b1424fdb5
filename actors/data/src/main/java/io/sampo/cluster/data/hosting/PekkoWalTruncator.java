package io.sampo.cluster.data.hosting;

import com.typesafe.config.ConfigFactory;
import io.sampo.shard.port.WalTruncator;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;

/**
 * Truncates replica WALs by sending delete messages directly to the Pekko journal. Pekko's typed
 * persistence API deletes events only when it takes a snapshot, and replicas take no Pekko
 * snapshots.
 */
public final class PekkoWalTruncator implements WalTruncator {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ActorRef journal;
  private final ActorRef ignoredReplies;

  public PekkoWalTruncator(ActorSystem<?> system) {
    var classic = Adapter.toClassic(system);
    this.journal = Persistence.get(classic).journalFor("", ConfigFactory.empty());
    this.ignoredReplies = Adapter.toClassic(system.ignoreRef());
  }

  @Override
  public void truncate(String persistenceId, long toSequenceNumber) {
    journal.tell(
        new JournalProtocol.DeleteMessagesTo(persistenceId, toSequenceNumber, ignoredReplies),
        ignoredReplies);
  }

  /** Drops all events of a replica, and completes once that is durable. */
  public CompletionStage<Void> truncateAll(String persistenceId) {
    return Patterns.askWithReplyTo(
            journal,
            replyTo -> new JournalProtocol.DeleteMessagesTo(persistenceId, Long.MAX_VALUE, replyTo),
            TIMEOUT)
        .thenAccept(reply -> {
          if (reply instanceof DeleteMessagesFailure failure) {
            throw new CompletionException(failure.cause());
          }
        });
  }
}
