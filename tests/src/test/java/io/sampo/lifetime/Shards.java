package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import io.sampo.harness.Request;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Steps that change a life's shard keys, shards and replicas. Reshardings and moves run in the
 * background while later steps go on, until one of those needs {@link #awaitQuiet}.
 */
final class Shards {
  /** The commands of {@link Route#SHARD_COMMAND} that steps use. */
  enum Command {
    START_RESHARDING,
    ABORT_RESHARDING,
    REPLICATE_POINTS,
    MOVE_SHARD,
    REPLICATE_SHARD,
    DROP_REPLICA;

    String json() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Life life;

  /** The numbers of shards that a key may have when its resharding has ended. */
  private final Map<String, Set<Integer>> reshardedTo = new TreeMap<>();

  /** The number of shards to which each of those keys grows, if it does. */
  private final Map<String, Integer> grown = new TreeMap<>();

  /** The tenant whose own key exists, but does not serve it for certain. */
  private @Nullable String tenant;

  /** Whether the balancer may still have to drop replicas for a lower replication factor. */
  private boolean shrinking;

  private boolean moving;
  private int movingSince;

  Shards(Life life) {
    this.life = life;
  }

  @Nullable String movingTenant() {
    return moving ? tenant : null;
  }

  @Nullable String waitingTenant() {
    return tenant;
  }

  /** Returns the replicas of the normal peers. */
  Layout layout() {
    return normal(wholeLayout());
  }

  private Layout wholeLayout() {
    return Layout.of(life.client.read(Route.LAYOUT.at(life.collection)).result());
  }

  private Layout normal(Layout whole) {
    return whole.where(replica -> !isListeners(replica));
  }

  private boolean isListeners(Layout.Replica replica) {
    return life.servers.listenerId().equals(Optional.of(replica.peer()));
  }

  /** Returns the number of shards of each key that serves requests. */
  NavigableMap<String, Integer> counts() {
    var counts = layout().shardCounts();
    counts.keySet().removeIf(key -> key.equals(tenant));
    return counts;
  }

  Set<String> keys() {
    return counts().keySet();
  }

  boolean mayBeResharding() {
    return !reshardedTo.isEmpty();
  }

  /** Describes the layout if a replica is still to recover from an outage. */
  Optional<String> unrecovered() {
    var others = wholeLayout().where(replica -> !replica.key().equals(tenant));
    return Waits.unless(
        others.replicas().stream()
            .allMatch(one ->
                one.state().matches(isListeners(one) ? "Listener" : "Active.*|Resharding.*")),
        others);
  }

  /** Forgets all background work, for a collection in which that tenant's key is still empty. */
  void reset(@Nullable String waiting) {
    reshardedTo.clear();
    grown.clear();
    shrinking = false;
    tenant = waiting;
    moving = false;
  }

  /** Waits until background work has ended, and checks its result. */
  Layout awaitQuiet() {
    var last = new AtomicReference<Layout>();
    Waits.until(
        "resharding and transfers have ended",
        () -> {
          life.recover();
          // Each call asks the next peer, and one that lags may not know of the work yet.
          var layouts =
              Stream.generate(this::wholeLayout).limit(life.servers.count()).distinct().toList();
          last.set(normal(layouts.getFirst()));
          if (life.model.setting(Setting.DEFERS).asBoolean() && (moving || mayBeResharding())) {
            life.checkPoints(); // points that reach a new shard must not hide there
          }
          return Waits.unless(layouts.size() == 1 && isQuiet(layouts.getFirst()), layouts);
        });
    var layout = Objects.requireNonNull(last.get());
    reshardedTo.forEach((key, allowed) -> {
      boolean isAllowed = allowed.contains(layout.shardCounts().getOrDefault(key, 0));
      Violation.require(isAllowed, "the number of shards differs", "%s, not %s", layout, allowed);
    });
    grown.forEach((key, shards) -> {
      if (shards.equals(layout.shardCounts().get(key))) {
        checkPlacement(key, layout);
      }
    });
    grown.clear();
    reshardedTo.clear();
    shrinking = false;
    if (moving) {
      finishMove(Objects.requireNonNull(tenant), layout);
      return awaitQuiet();
    }
    return layout;
  }

  /** Returns true if any listener has a whole copy of each shard that serves requests. */
  private boolean isListenedTo(Layout whole) {
    var served = normal(whole).where(Layout.Replica::isActive).byShard().keySet();
    return life.servers
        .listenerId()
        .map(id -> served.stream().allMatch(shard -> whole.state(shard, id).equals("Listener")))
        .orElse(true);
  }

  private boolean isQuiet(Layout whole) {
    return !whole.isChanging()
        && isListenedTo(whole)
        && normal(whole).byShard().values().stream()
            .allMatch(shard ->
                (shard.getFirst().key().equals(tenant)
                        && shard.getFirst().state().equals("Partial"))
                    || (shard.size() >= minReplicas(shard.getFirst().key())
                        && (!shrinking || shard.size() <= factor())
                        && shard.stream().allMatch(Layout.Replica::isActive)));
  }

  /** A tenant's key is created with one replica, and keeps it until the factor changes. */
  private int minReplicas(String key) {
    return Keys.TENANTS.contains(key) ? 1 : Math.min(factor(), life.servers.count());
  }

  private int factor() {
    return life.model.setting(Setting.REPLICAS).asInt(1);
  }

  /** Runs a change of settings. If it lowers the factor, surplus replicas must be dropped. */
  void whileChanging(Runnable change) {
    int before = factor();
    change.run();
    shrinking |= factor() < before;
  }

  /** Like {@link #awaitQuiet}, and also moves a tenant whose key is still empty. */
  Layout settle() {
    var layout = awaitQuiet();
    if (tenant == null) {
      return layout;
    }
    startMove(tenant);
    return awaitQuiet();
  }

  void createKey(Dice dice) {
    var missing = Keys.PLAIN.stream().filter(key -> !life.model.keys.contains(key)).toList();
    for (var key : dice.some(missing, 1)) {
      int shards = dice.between(1, 2);
      if (life.servers.count() > factor() && dice.oneIn(2)) {
        createPlacedKey(dice, key, shards);
      } else {
        createKey(dice, key, shards);
      }
      life.writer.fill(dice, key);
    }
  }

  /** Creates a key on as many peers as the factor needs, and on the listener. */
  private void createPlacedKey(Dice dice, String key, int shards) {
    var peers = new ArrayList<>(dice.shuffled(life.servers.ids()).subList(0, factor()));
    life.servers.listenerId().ifPresent(peers::add);
    life.define(dice, keyCreation(key, shards, "placement", peers), model -> model.keys.add(key));
    life.recover();
    Waits.until(
        "the placement is shown",
        () -> Waits.unless(placement(key).equals(Set.copyOf(peers)), placement(key)));
  }

  private Set<Long> placement(String key) {
    var keys = life.client.read(Route.LIST_KEYS.at(life.collection)).result().path("shard_keys");
    return Json.where(keys, "key", key)
        .flatMap(one -> one.path("placement").valueStream())
        .map(JsonNode::asLong)
        .collect(Collectors.toSet());
  }

  /** Requires that the last shard of a grown key is on an unlisted peer only if it must be. */
  private void checkPlacement(String key, Layout layout) {
    var listed = new HashSet<>(placement(key));
    life.servers.listenerId().ifPresent(listed::remove);
    var holders =
        layout.byShard().reversed().values().stream()
            .filter(shard -> shard.getFirst().key().equals(key))
            .limit(1)
            .flatMap(shard -> shard.stream().map(Layout.Replica::peer))
            .toList();
    if (!listed.containsAll(holders) && !holders.containsAll(listed)) {
      throw new Violation("a resharding has left a key's placement", listed + " and " + layout);
    }
  }

  void createKey(Dice dice, String key, int shards) {
    life.define(dice, keyCreation(key, shards), model -> model.keys.add(key));
  }

  /** Returns the request for a key, whose further members are names and values in turn. */
  private Request keyCreation(String key, int shards, Object... members) {
    var body = Json.object("shard_key", Keys.json(key), "shards_number", shards);
    return Route.CREATE_KEY.at(life.collection).patient().body(body.setAll(Json.object(members)));
  }

  /**
   * Creates a plain key anew, empty and with a shard per peer. A copy of the collection gives these
   * shards other ids, because it does not skip those of the dropped key.
   */
  String createSpreadKey(Dice dice) {
    var key = dice.pick(Keys.PLAIN);
    if (!life.model.keys.contains(key)) {
      createKey(dice, key, 1);
    }
    dropKey(dice, key);
    createKey(dice, key, life.servers.count());
    return key;
  }

  /** Creates a plain key anew, with a replica on each peer. */
  void createReplicatedKey(Dice dice) {
    var key = dice.pick(Keys.PLAIN);
    if (life.model.keys.contains(key)) {
      dropKey(dice, key);
    }
    life.define(
        dice,
        keyCreation(key, dice.between(1, 2), "replication_factor", life.servers.count()),
        model -> {
          model.keys.add(key);
          model.replicatedKeys.add(key);
        });
    life.writer.fill(dice, key);
  }

  void checkReplicatedKeys() {
    for (var key : life.model.replicatedKeys) {
      var layout = layout();
      if (layout.byShard().values().stream()
          .anyMatch(
              shard -> shard.getFirst().key().equals(key) && shard.size() < life.servers.count())) {
        throw new Violation("a shard key lacks replicas", key + " in " + layout);
      }
    }
  }

  void dropKey(Dice dice) {
    awaitQuiet();
    dice.some(ownKeys(), 1).forEach(key -> dropKey(dice, key));
  }

  private void dropKey(Dice dice, String key) {
    life.define(
        dice,
        Route.DELETE_KEY.at(life.collection).patient().members("shard_key", Keys.json(key)),
        model -> {
          model.keys.remove(key);
          model.replicatedKeys.remove(key);
          model.removeIf((place, _) -> place.key().equals(key));
        });
    life.writer.forgetKeysOf(key);
  }

  private List<String> ownKeys() {
    return life.model.keys.stream().filter(key -> !key.equals(Keys.SHARED)).toList();
  }

  /** Creates the key to which a tenant will move. */
  void prepareMove(Dice dice) {
    var shared = Keys.TENANTS.stream().filter(key -> !life.model.keys.contains(key)).toList();
    if (tenant == null && !shared.isEmpty()) {
      var key = dice.pick(shared);
      life.recover();
      tenant = key;
      life.ensure(
          keyCreation(key, 1, "replication_factor", 1, "initial_state", "Partial"),
          () -> layout().shardCounts().containsKey(key));
    }
  }

  void move(Dice dice) {
    awaitQuiet();
    prepareMove(dice);
    if (tenant != null) {
      startMove(tenant);
    }
  }

  private void startMove(String key) {
    var filter = Condition.among(Keys.places(key, life.traits)).json();
    var body = Json.object("from_shard_key", Keys.SHARED, "to_shard_key", key, "filter", filter);
    moving = true;
    movingSince = life.outages.awaitCalm().epoch();
    var response = life.attempt(command(Command.REPLICATE_POINTS, body));
    if (!response.excused()) {
      response.require(200);
    }
  }

  private void finishMove(String key, Layout layout) {
    if (layout.replicas().stream().noneMatch(one -> one.key().equals(key) && one.isActive())) {
      Violation.require(
          life.outages.happenedSince(movingSince), "a tenant's move was aborted", "%s", layout);
      startMove(key);
      return;
    }
    var ids = Place.json(Keys.places(key, life.traits));
    var request = Route.DELETE.at(life.collection).waiting();
    life.insist(request.members("points", ids, "shard_key", Keys.SHARED)).require(200);
    life.model = life.model.with(model -> model.keys.add(key));
    tenant = null;
    moving = false;
  }

  void reshard(Dice dice) {
    var counts = awaitQuiet().shardCounts();
    for (var key : dice.some(life.traits.keyed() ? ownKeys() : List.of(Keys.NONE), 1)) {
      int from = counts.getOrDefault(key, 0);
      int to = dice.pick(IntStream.rangeClosed(1, 3).filter(n -> n != from).boxed().toList());
      var body = Json.object("shard_number", to);
      if (life.traits.keyed()) {
        body.set("shard_key", Keys.json(key));
      }
      life.ensure(
          command(Command.START_RESHARDING, body),
          () -> {
            life.recover();
            var layout = layout();
            return layout.resharding() || layout.shardCounts().getOrDefault(key, 0) == to;
          });
      reshardedTo.put(key, Set.of(to));
      if (life.traits.keyed() && to > from) {
        grown.put(key, to);
      }
      if (dice.oneIn(6)) {
        // It is too late once the points are handed over.
        life.insist(command(Command.ABORT_RESHARDING, Json.object())).require(200, 400);
        reshardedTo.put(key, Set.of(from, to));
      }
    }
  }

  /** Moves or copies a replica to another peer. If all have one, it drops one first. */
  void moveReplica(Dice dice) {
    var shard = dice.pick(settle().byShard().values());
    var source = dice.pick(shard);
    var others = new ArrayList<>(life.servers.ids());
    others.remove((Long) source.peer());
    var free = others.stream().filter(id -> shard.stream().noneMatch(r -> r.peer() == id)).toList();
    long target = dice.pick(free.isEmpty() ? others : free);
    if (free.isEmpty()) {
      var drop = Json.object("shard_id", source.shard(), "peer_id", target);
      life.ensure(command(Command.DROP_REPLICA, drop), () -> !hasReplica(source.shard(), target));
    }
    var body = source.to(target).put("method", dice.pick(List.of("snapshot", "stream_records")));
    boolean copies = free.isEmpty() || dice.oneIn(3);
    life.recover();
    var response =
        life.client.attempt(command(copies ? Command.REPLICATE_SHARD : Command.MOVE_SHARD, body));
    // After the drop, the shard needs the listener for its factor, so recovery copies it too.
    boolean mayRecover = free.isEmpty() && life.servers.listenerId().isPresent();
    if (!(mayRecover && response.status() == 400 && hasReplica(source.shard(), target))) {
      life.ensure(response, () -> hasReplica(source.shard(), target));
    }
  }

  private boolean hasReplica(int shard, long peer) {
    life.recover();
    return !layout().state(shard, peer).isEmpty();
  }

  private Request command(Command command, ObjectNode body) {
    return Route.SHARD_COMMAND.at(life.collection).patient().members(command.json(), body);
  }
}
