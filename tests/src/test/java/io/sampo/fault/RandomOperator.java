package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import io.sampo.harness.Workers;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Simulates an operator who randomly moves replicas, reshards and drains a peer, regardless of
 * ongoing faults.
 */
final class RandomOperator {
  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(4);
  private static final int MAX_SHARDS = 8;
  private static final List<String> METHODS = List.of("snapshot", "stream_records", "wal_delta");

  private final ReplicatedCollection collection;
  private final Dice dice;
  private final Multiset<String> accepted = ConcurrentHashMultiset.create();
  private Optional<Leaving> leaving = Optional.empty();

  private record Leaving(Peer peer, long id) {}

  RandomOperator(ReplicatedCollection collection, long seed) {
    this.collection = collection;
    this.dice = new Dice(seed * 31_337L);
  }

  /** Names a running peer to drain and remove from the cluster. */
  void planDrain(Peer peer) {
    leaving = Optional.of(new Leaving(peer, peer.id()));
  }

  /** Starts sending commands. */
  void start(Workers workers) {
    workers.repeat(_ -> {
      var asked = anyPeer();
      collection.layout(asked).ifPresent(layout -> command(asked, layout));
      leaving.filter(_ -> dice.oneIn(4)).ifPresent(this::drain);
      return dice.upTo(MAX_PAUSE);
    });
  }

  /** Waits until the drained peer has left the cluster, then stops its process. */
  void awaitDrain() {
    leaving.ifPresent(one -> {
      collection.cluster().awaitTrue("emptied " + one.peer(), () -> drain(one));
      collection.cluster().discard(one.peer());
      accepted.add("drain");
    });
  }

  private boolean drain(Leaving one) {
    return anyPeer()
        .remove(one.id(), "drain=true&timeout=1")
        .ifOk()
        .filter(JsonNode::asBoolean)
        .isPresent();
  }

  /** Returns the number of accepted commands by type. */
  Multiset<String> accepted() {
    return accepted;
  }

  private void command(Peer asked, Layout layout) {
    if (dice.oneIn(2)) {
      anyPeer().view().ifPresent(target -> move(asked, layout, target.peerId()));
      return;
    }
    send(asked, "start_resharding", resharding(layout.byShard().size()));
    if (dice.oneIn(5)) {
      send(asked, "abort_resharding", Json.object());
    }
  }

  /** Chooses another number of shards. Sometimes it takes only one step towards it. */
  private JsonNode resharding(int shards) {
    int drawn = dice.between(1, MAX_SHARDS - 1);
    int target = drawn < shards ? drawn : drawn + 1;
    return dice.oneIn(4)
        ? Json.object("direction", target > shards ? "up" : "down")
        : Json.object("shard_number", target);
  }

  private void move(Peer asked, Layout layout, long to) {
    for (var replica : dice.some(layout.movableTo(to), 1)) {
      send(asked, "move_shard", replica.to(to).put("method", dice.pick(METHODS)));
    }
  }

  private void send(Peer asked, String command, JsonNode members) {
    if (asked.send(Peer.timed(Layout.command(collection.name(), command, members), LIMIT)).isOk()) {
      accepted.add(command);
    }
  }

  private Peer anyPeer() {
    return dice.pick(collection.cluster().peers());
  }
}
