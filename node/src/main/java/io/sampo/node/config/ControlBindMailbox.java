package io.sampo.node.config;

import com.typesafe.config.Config;
import io.sampo.runtime.ListenAddress;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.Tcp;
import scala.Option;

/**
 * The mailbox of Pekko's TCP manager, which makes the control port bind its {@link ListenAddress}.
 * Artery takes its host as text, which cannot express that address, and has no other hook before it
 * binds. Pekko instantiates this class by reflection.
 */
public final class ControlBindMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  public ControlBindMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Commands();
  }

  private static final class Commands extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1;

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      super.enqueue(
          receiver,
          envelope.message() instanceof Tcp.Bind bind
              ? envelope.copy(withListenAddress(bind), envelope.sender())
              : envelope);
    }

    private static Tcp.Bind withListenAddress(Tcp.Bind bind) {
      var address = ListenAddress.of(bind.localAddress());
      return new Tcp.Bind(bind.handler(), address, bind.backlog(), bind.options(), bind.pullMode());
    }
  }
}
