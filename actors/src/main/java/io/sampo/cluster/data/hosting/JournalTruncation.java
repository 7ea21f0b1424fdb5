package io.sampo.cluster.data.hosting;

import com.typesafe.config.ConfigFactory;
import io.sampo.shard.port.LogTruncation;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;

/**
 * Truncates replica WALs through Pekko's journal protocol. Typed persistence deletes events only
 * together with snapshots, which Sampo does not use.
 */
public final class JournalTruncation implements LogTruncation {
  private final ActorRef journal;
  private final ActorRef ignoredReplies;

  public JournalTruncation(ActorSystem<?> system) {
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
}
