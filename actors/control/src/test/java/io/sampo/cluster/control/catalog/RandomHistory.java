package io.sampo.cluster.control.catalog;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Generates the versions of a catalog under random commands, decided as the coordinator does. */
public final class RandomHistory {
  private static final int PEERS = 4;
  private static final List<ReplicaState> INITIAL_STATES =
      List.of(ReplicaState.ACTIVE, ReplicaState.INITIALIZING);

  private final Random random;
  private final List<CatalogEvent> events = new ArrayList<>();
  private CatalogState state = CatalogState.EMPTY;

  public RandomHistory(long seed) {
    random = new Random(seed);
  }

  /** Returns the events so far. */
  List<CatalogEvent> events() {
    return events;
  }

  /** Applies one command or, like a listener that lags, sometimes several. */
  public CatalogState next() {
    for (int commands = random.nextInt(5) == 0 ? random.nextInt(2, 12) : 1;
        commands > 0;
        commands--) {
      var decision = CatalogStateMachine.decide(state, command(), Long.MAX_VALUE);
      var change = ReshardingReplicaStateRules.align(state, decision).change(uuid());
      events.addAll(change.events());
      state = CatalogStateMachine.evolve(state, change);
    }
    return state;
  }

  private CatalogCommand command() {
    var name = "c" + random.nextInt(3);
    var entry = state.collections().get(name);
    if (entry == null) {
      return create(name);
    }
    var alias = "a" + random.nextInt(4);
    var field = JsonPath.of("f" + random.nextInt(2));
    return switch (random.nextInt(80)) {
      case 0 -> new CatalogCommand.DeleteCollection(name);
      case 1 -> new CatalogCommand.RemovePeer(peer(), true);
      case 2, 3 -> aliases(new AliasAction.Create(name, alias));
      case 4 -> aliases(new AliasAction.Rename(alias, "a" + random.nextInt(4)));
      case 5 -> aliases(new AliasAction.Delete(alias));
      case 6, 7 ->
          new CatalogCommand.SetKey(
              alias, random.nextBoolean() ? null : "1".repeat(random.nextInt(1, 9)));
      case 8, 9 ->
          new CatalogCommand.UpdateCollection(
              name, CollectionDiff.ofMetadata(Map.of(alias, "x".repeat(random.nextInt(9)))));
      case 10 ->
          new CatalogCommand.CreateIndex(
              name, field, FieldSchema.of(FieldSchema.FieldType.KEYWORD));
      case 11 -> new CatalogCommand.DropIndex(name, field);
      case 12, 13, 14 -> new CatalogCommand.DropShardKey(name, key());
      default ->
          entry.shards().isEmpty() || (entry.isKeyed() && random.nextInt(6) == 0)
              ? new CatalogCommand.CreateShardKey(name, key(), placement(), pick(INITIAL_STATES))
              : shardCommand(entry);
    };
  }

  private CatalogCommand create(String name) {
    var method = random.nextBoolean() ? ShardingMethod.CUSTOM : ShardingMethod.AUTO;
    var placement = new TreeMap<ShardId, List<PeerId>>(Comparator.comparingInt(ShardId::value));
    if (method == ShardingMethod.AUTO) {
      placement().forEach(peers -> placement.put(new ShardId(placement.size()), peers));
    }
    var config = ShardKeyFixtures.collection(name, method).config();
    return new CatalogCommand.CreateCollection(
        name, uuid(), config, placement, pick(INITIAL_STATES));
  }

  private CatalogCommand shardCommand(CollectionEntry entry) {
    var id = entry.uuid();
    var shard = pick(entry.shardIds());
    long transfer = entry.transfers().isEmpty() ? 0 : pick(entry.transfers()).number();
    var peer = peer();
    return switch (random.nextInt(13)) {
      case 0, 1 ->
          new CatalogCommand.SetReplicaStates(
              id, entry.shardIds(), peer, ReplicaState.INITIALIZING, ReplicaState.ACTIVE);
      case 2 -> new CatalogCommand.DeclareDead(id, shard, peer, ReplicaState.ACTIVE, peer);
      case 3 -> new CatalogCommand.ClaimLeadership(id, shard, peer, entry.epochsOf(shard).epoch());
      case 4, 5 ->
          new CatalogCommand.StartTransfer(
              id, shard, peer, peer(), random.nextBoolean(), TransferMethod.STREAM_RECORDS);
      case 6 ->
          new CatalogCommand.Batch(
              List.of(
                  new CatalogCommand.OpenTransfer(id, transfer),
                  new CatalogCommand.FinishTransfer(id, transfer)));
      case 7 -> new CatalogCommand.AbortTransfer(id, transfer, "test");
      case 8 -> new CatalogCommand.DropReplica(id, shard, peer);
      case 9 ->
          new CatalogCommand.ReviveShard(
              id, shard, peer, new CatalogCommand.ReviveShard.Renewal.Restore(0));
      default -> reshardingCommand(entry, shard);
    };
  }

  private CatalogCommand reshardingCommand(CollectionEntry entry, ShardId shard) {
    var id = entry.uuid();
    var running = entry.resharding();
    if (running == null) {
      var key = entry.keyOf(shard).orElse(null);
      return new CatalogCommand.StartResharding(
          id, uuid(), random.nextBoolean(), key, List.of(peer()), null, true);
    }
    if (running.stage().mayEnd()) {
      return new CatalogCommand.EndResharding(id, running.number(), Map.of());
    }
    if (random.nextInt(8) == 0) {
      return new CatalogCommand.AbortResharding(id, running.number(), "test");
    }
    if (running.up() && !entry.hasActive(running.shards().getFirst())) {
      return new CatalogCommand.SetReplicaStates(
          id,
          running.shards(),
          new PeerId(running.peer()),
          ReplicaState.PARTIAL,
          ReplicaState.ACTIVE);
    }
    var next =
        Stream.of(ReshardingStage.values()).filter(running.stage()::mayBecome).toList().getLast();
    return new CatalogCommand.AdvanceResharding(id, running.number(), running.since(), next);
  }

  /** Returns a few shards or, rarely, so many that the metadata store splits the collection. */
  private List<List<PeerId>> placement() {
    return Stream.generate(() -> Stream.of(peer(), peer()).distinct().toList())
        .limit(random.nextInt(8) == 0 ? random.nextInt(60, 68) : random.nextInt(1, 4))
        .toList();
  }

  private static CatalogCommand aliases(AliasAction action) {
    return new CatalogCommand.ChangeAliases(List.of(action));
  }

  private ShardKey key() {
    int number = random.nextInt(-1, 3);
    return random.nextBoolean() ? new ShardKey.Num(number) : new ShardKey.Name("" + number);
  }

  private PeerId peer() {
    return new PeerId(1 + random.nextInt(PEERS));
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
