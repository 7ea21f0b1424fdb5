package io.sampo.cluster.data.hosting;

import com.typesafe.config.ConfigFactory;
import io.sampo.shard.port.WalTruncator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;

/**
 * Truncates replica WALs by sending delete messages directly to the Pekko journal. Pekko's typed
 * persistence API deletes events only when it takes a snapshot, and replicas take no Pekko
 * snapshots.
 */
public final class PekkoWalTruncator implements WalTruncator {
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
}
