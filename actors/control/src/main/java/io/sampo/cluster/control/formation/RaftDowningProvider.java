package io.sampo.cluster.control.formation;

import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.DowningProvider;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Disables Pekko's automatic downing; {@link ControlPlane} downs members on the Raft leader
 * instead. The removal margin is zero, because a removed member's coordinator is fenced and cannot
 * write.
 */
public final class RaftDowningProvider extends DowningProvider {
  /** Creates the provider; Pekko calls this by reflection. */
  public RaftDowningProvider(ActorSystem system) {}

  @Override
  public FiniteDuration downRemovalMargin() {
    return FiniteDuration.create(0, TimeUnit.SECONDS);
  }

  @Override
  public Option<Props> downingActorProps() {
    return Option.empty();
  }
}
