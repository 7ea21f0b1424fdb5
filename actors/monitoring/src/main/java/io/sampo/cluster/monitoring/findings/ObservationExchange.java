package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shares {@link Observation}s between peers. Thread-safe.
 *
 * <ol>
 *   <li>A peer with something to report sends it to the voters, and to the peers that it names.
 *   <li>A voter that has or holds such a report sends all that it holds to every peer.
 *   <li>The response to either is the receiver's own observation.
 * </ol>
 *
 * <p>A healthy cluster sends nothing. Observations carry their age, so passing one on cannot keep
 * it alive.
 */
final class ObservationExchange {

  /** Several periods, so that a lost message goes unnoticed. */
  private static final Duration EXPIRY = FindingMonitor.PERIOD.multipliedBy(4);

  private static final PeerCall<Message, Message> SHARE =
      PeerCall.json(PeerRpcService.OBSERVATIONS, Message.class, Message.class);

  record Message(List<Observation> observations) {}

  private record Held(Observation observation, long receivedNanos) {
    Observation at(long nowNanos) {
      return observation.after(Duration.ofNanos(nowNanos - receivedNanos));
    }
  }

  private final PeerClient client;
  private final LongSupplier nanoTime;
  private final Map<Long, Held> held = new TreeMap<>();
  private volatile boolean hadNews;

  ObservationExchange(PeerClient client, LongSupplier nanoTime) {
    this.client = client;
    this.nanoTime = nanoTime;
  }

  void serve(Supplier<Observation> own) {
    client.serve(
        SHARE,
        message -> {
          receive(message);
          return CompletableFuture.completedStage(new Message(List.of(own.get())));
        });
  }

  private synchronized void receive(Message message) {
    long now = nanoTime.getAsLong();
    for (var observation : message.observations()) {
      var known = held.get(observation.peer());
      if (observation.peer() != client.self().value()
          && (known == null || observation.ageMillis() <= known.at(now).ageMillis())) {
        held.put(observation.peer(), new Held(observation, now));
      }
    }
  }

  /** Returns this peer's observation, followed by the recent ones of others. */
  synchronized List<Observation> with(Observation own) {
    long now = nanoTime.getAsLong();
    held.values().removeIf(one -> one.at(now).ageMillis() > EXPIRY.toMillis());
    var all = new ArrayList<>(List.of(own));
    held.values().forEach(one -> all.add(one.at(now)));
    return all;
  }

  /** Runs one round. After the last report, one more round says that it is over. */
  void share(Observation own, List<Member> members) {
    boolean votes =
        members.stream().anyMatch(one -> one.id().equals(client.self()) && one.isVoter());
    var message = new Message(votes ? with(own) : List.of(own));
    boolean hasNews = !message.observations().stream().allMatch(Observation::reportsNothing);
    if (hasNews || hadNews) {
      for (var member : members) {
        boolean isNamed =
            own.contacts().stream().anyMatch(one -> one.peer() == member.id().value());
        if (!member.id().equals(client.self()) && (votes || member.isVoter() || isNamed)) {
          client.ask(member.id(), SHARE, message, FindingMonitor.PERIOD).thenAccept(this::receive);
        }
      }
    }
    hadNews = hasNews;
  }
}
