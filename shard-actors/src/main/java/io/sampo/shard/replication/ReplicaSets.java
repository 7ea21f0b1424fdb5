package io.sampo.shard.replication;

import io.sampo.shard.core.ReplicaSetRules;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The replicas of every shard as this peer sees them: what all agreed on, less those that failed
 * this peer and whose state was not changed since. Any thread.
 */
public final class ReplicaSets {
  private final AgreedReplicas agreed;
  private final PeerId self;
  private final Map<ReplicaId, Map<PeerId, ReplicaState>> disabled = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Known> known = new ConcurrentHashMap<>();

  /** A set, how it is read, and the number of the agreement it was made of. */
  private record Known(long index, ReplicaSet set, ReadSpread spread, Set<PeerId> recovering) {}

  public ReplicaSets(AgreedReplicas agreed, PeerId self) {
    this.agreed = agreed;
    this.self = self;
    agreed.listen(this::changed);
  }

  public PeerId self() {
    return self;
  }

  /** The replicas of that shard; none if there is no such shard. */
  public ReplicaSet of(ReplicaId id) {
    return known(id).set();
  }

  /** Whether other peers have a replica of that shard, also where this one has none any more. */
  public boolean hasOthers(ReplicaId id) {
    return of(id).states().keySet().stream().anyMatch(peer -> !peer.equals(self));
  }

  /** How many of them a read asks. */
  public ReadSpread spread(ReplicaId id) {
    return known(id).spread();
  }

  /** The peers that have a replica of this or another shard of the collection to bring back. */
  public Set<PeerId> recovering(ReplicaId id) {
    return known(id).recovering();
  }

  /** The vectors that a point of that shard may have, by name; none if there is no such shard. */
  public Map<String, NewVector> vectors(ReplicaId id) {
    return agreed.shard(id).map(shard -> NewVector.of(shard.params())).orElse(Map.of());
  }

  /** The payload indexes that the collection of that shard has, by path. */
  public Map<String, FieldSchema> indexes(ReplicaId id) {
    return agreed.shard(id).map(AgreedShard::indexes).orElse(Map.of());
  }

  /** Whether points of that shard's collection are given to other shards. */
  public boolean movesPoints(ReplicaId id) {
    return agreed.shard(id).filter(AgreedShard::movesPoints).isPresent();
  }

  /** See {@link AgreedReplicas#foreign}. */
  Predicate<PointId> foreign(ReplicaId id) {
    return agreed.foreign(id);
  }

  /** Completes when this peer knows the agreement of that number; fails after that time. */
  CompletionStage<Void> awaitAgreement(long index, Duration limit) {
    return agreed.await(() -> agreed.index() >= index, limit);
  }

  /** Whether that transfer to a replica of the shard still goes on, as far as this peer knows. */
  public boolean isFilledBy(ReplicaId id, long transfer) {
    return agreed.shard(id).filter(shard -> shard.transfers().contains(transfer)).isPresent();
  }

  /** Whether a transfer replaces this peer's replica by the files or points of another one. */
  boolean isCopiedAnew(ReplicaId id) {
    return agreed.shard(id).filter(shard -> shard.copiedAnew().contains(self)).isPresent();
  }

  /** Completes when none does any more; fails after that time. */
  CompletionStage<Void> awaitCopy(ReplicaId id, Duration limit) {
    return agreed.await(() -> !isCopiedAnew(id), limit);
  }

  private Known known(ReplicaId id) {
    var cached = known.get(id);
    return cached != null && cached.index() == agreed.index()
        ? cached
        : known.compute(id, (_, _) -> make(agreed.index(), id));
  }

  /**
   * Called within the map's lock of that shard: whoever changes {@link #disabled} removes what is
   * known afterwards, and so also what was made of the state before.
   *
   * @param index not later than what the set is made of, so that it is made anew if that is newer
   */
  private Known make(long index, ReplicaId id) {
    var states = new TreeMap<PeerId, ReplicaState>(ReplicaSet.BY_ID);
    var shard = agreed.shard(id);
    shard.ifPresent(found -> states.putAll(found.replicas()));
    var params = shard.map(AgreedShard::params);
    var set =
        new ReplicaSet(
            self,
            states,
            disabled.getOrDefault(id, Map.of()).keySet(),
            params.map(CollectionParams::writeConsistencyFactor).orElse(1));
    return new Known(
        index,
        set,
        params.map(ReadSpread::of).orElse(ReadSpread.USUAL),
        agreed.recovering(id.collection()));
  }

  /**
   * Stops using a replica, unless no good one would be left.
   *
   * @return whether it is not used any more
   */
  public synchronized boolean disable(ReplicaId id, PeerId peer) {
    var set = of(id);
    var state = set.states().get(peer);
    if (state == null) {
      return false;
    }
    if (set.isEnabled(peer)) {
      if (!ReplicaSetRules.mayDisable(set, peer)) {
        return false;
      }
      var now = new HashMap<>(disabled.getOrDefault(id, Map.of()));
      now.put(peer, state);
      disabled.put(id, Collections.unmodifiableMap(now));
      known.remove(id);
    }
    return true;
  }

  /**
   * State of a replica as this peer treats it: one that it wants declared Dead, and sends no writes
   * to, is Dead to it before all agree. Empty if there is to be none.
   */
  public Optional<ReplicaState> treated(ReplicaId id, PeerId peer) {
    var set = of(id);
    return Optional.ofNullable(set.states().get(peer))
        .map(state -> set.isEnabled(peer) ? state : ReplicaState.DEAD);
  }

  /** Replicas that are not used, by shard, with the state in which they failed; a live view. */
  public Map<ReplicaId, Map<PeerId, ReplicaState>> disabled() {
    return Collections.unmodifiableMap(disabled);
  }

  /**
   * A replica whose state was changed by agreement is used again as that state says. So are all
   * others of a shard of which this peer's own replica is not complete: what it had alone they get
   * from it before it is complete again, so that then they lack nothing. The same holds where no
   * other replica is left to use: the last one is never declared Dead.
   */
  private synchronized void changed() {
    for (var id : Set.copyOf(disabled.keySet())) {
      var replicas = agreed.shard(id).map(AgreedShard::replicas).orElse(Map.of());
      var left = new HashMap<>(disabled.getOrDefault(id, Map.of()));
      left.entrySet()
          .removeIf(
              failed -> {
                var now = replicas.get(failed.getKey());
                return now == null || !now.isEquivalentTo(failed.getValue());
              });
      var own = replicas.get(self);
      boolean noneLeft =
          replicas.entrySet().stream()
              .noneMatch(
                  other -> other.getValue().isUpdateTruth() && !left.containsKey(other.getKey()));
      if (noneLeft || (own != null && !own.isUpdateTruth())) {
        left.clear();
      }
      if (left.isEmpty()) {
        disabled.remove(id);
      } else {
        disabled.put(id, Collections.unmodifiableMap(left));
      }
      known.remove(id);
    }
    known.keySet().removeIf(id -> known.size() > MOST_KNOWN && agreed.shard(id).isEmpty());
  }

  /** Sets of shards that are gone are looked for when so many are kept. */
  private static final int MOST_KNOWN = 10_000;
}
