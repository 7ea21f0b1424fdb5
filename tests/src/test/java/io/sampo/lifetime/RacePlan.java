package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Options;
import java.util.List;

/**
 * What a seed decides about a {@link Race}.
 *
 * @param reads how many reads it sends at least
 * @param indexed whether segments are so small that they get graphs and are merged meanwhile
 */
record RacePlan(
    long seed, int reads, int points, int shards, int replicas, boolean indexed, Event event) {
  /** What happens to the shards meanwhile. */
  enum Event {
    NONE,
    MOVE,
    RESHARD,
    KILL
  }

  /** A restart costs more than a whole seed, so only each twentieth has one. */
  private static final int SEEDS_PER_KILL = 20;

  static RacePlan draw(long seed, Options options) {
    var dice = new Dice(seed);
    int peers = options.peers();
    var events = List.of(Event.NONE, Event.RESHARD, peers > 1 ? Event.MOVE : Event.NONE);
    var event = options.omits("cluster") ? Event.NONE : events.get((int) (seed % events.size()));
    if (peers > 1 && !options.omits("kills") && seed % SEEDS_PER_KILL == 0) {
      event = Event.KILL;
    }
    int replicas =
        dice.between(event == Event.KILL ? 2 : 1, event == Event.MOVE ? peers - 1 : peers);
    int points = dice.oneIn(4) ? 700 : 240; // a scroll loads 500 points at a time
    int shards = dice.pick(event == Event.RESHARD ? List.of(3, 6) : List.of(3, 6, 12));
    return new RacePlan(seed, options.steps(), points, shards, replicas, dice.oneIn(3), event);
  }

  JsonNode collection() {
    var dense = Json.object("size", Space.SIZE, "distance", "Dot");
    var multi = dense.deepCopy().set("multivector_config", Json.object("comparator", "max_sim"));
    var body = Json.object("shard_number", shards, "replication_factor", replicas);
    body.set("vectors", Json.object(Space.DENSE.json(), dense, Space.MULTI.json(), multi));
    body.putObject("sparse_vectors").putObject(Space.SPARSE.json());
    if (indexed) {
      body.putObject("optimizers_config").put("indexing_threshold", 1);
      body.putObject("hnsw_config").put("full_scan_threshold", 10);
    }
    return body;
  }
}
