package io.sampo.cluster.control.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maintains the metadata by which a returning peer judges its volume: it records each {@link
 * Deletion}, and drops the {@link Arrivals} of removed replicas and each {@link PossibleLoss} of a
 * deleted collection. All are metadata keys.
 */
public final class VolumeRules {
  static final String PREFIX = CatalogState.RESERVED_PREFIX + "volumes/";

  /** One change drops at most this many keys of arrivals, so that it fits in a Raft entry. */
  static final int MAX_PRUNED = 256;

  /** Is set while earlier changes have left arrivals of removed replicas to the next ones. */
  private static final String UNPRUNED = PREFIX + "unpruned";

  private final List<CatalogEvent> events = new ArrayList<>();
  private CatalogState state;

  private VolumeRules(CatalogState state) {
    this.state = state;
  }

  public static boolean isOwn(String key) {
    return key.startsWith(PREFIX);
  }

  /** Returns the decision plus the events that update these keys. */
  public static CatalogCommandDecision record(
      CatalogState before, CatalogCommandDecision decision) {
    var rules = new VolumeRules(before);
    decision.events().forEach(rules::add);
    var after = rules.state;
    Deletion.between(before, after).forEach(rules::remember);
    if (!decision.events().isEmpty()) {
      rules.pruneSome(
          before.keys().containsKey(UNPRUNED)
              ? keys(after, Arrivals.PREFIX)
              : affectedArrivals(before, after));
    }
    return decision.with(rules.events);
  }

  private void remember(Deletion deletion) {
    var recorded = keys(state, Deletion.PREFIX);
    if (recorded.size() >= Deletion.MAX_RECORDED) {
      add(new CatalogEvent.KeyRemoved(next(), recorded.iterator().next()));
    }
    var json = CatalogCodec.text(deletion);
    add(new CatalogEvent.KeySet(next(), Deletion.PREFIX + "%016x".formatted(next()), json));
    if (deletion.coversCollection()) {
      PossibleLoss.keys(state, deletion.collection()).stream()
          .limit(MAX_PRUNED)
          .forEach(key -> add(new CatalogEvent.KeyRemoved(next(), key)));
    }
  }

  /** Includes new reports, because one may be committed after its replica was removed. */
  private static Set<String> affectedArrivals(CatalogState before, CatalogState after) {
    var keys = new TreeSet<>(Arrivals.changedKeys(before, after));
    for (var change : after.changesSince(before)) {
      var entry = change.before();
      if (entry == null) {
        continue;
      }
      for (var shard : change.shards()) {
        entry
            .holders(shard, _ -> true)
            .filter(peer -> after.stateAt(peer, entry.replica(shard)).isEmpty())
            .forEach(peer -> keys.add(Arrivals.key(peer, entry.replica(shard))));
      }
    }
    return keys;
  }

  private void pruneSome(Set<String> keys) {
    int limit = events.size() + MAX_PRUNED;
    var remaining = keys.iterator();
    while (remaining.hasNext() && events.size() < limit) {
      prune(remaining.next());
    }
    if (remaining.hasNext()) {
      add(new CatalogEvent.KeySet(next(), UNPRUNED, "true"));
    } else if (state.keys().containsKey(UNPRUNED)) {
      add(new CatalogEvent.KeyRemoved(next(), UNPRUNED));
    }
  }

  private void prune(String key) {
    state
        .value(key, Arrivals.class)
        .ifPresent(stored -> {
          var retained = stored.retainedIn(state);
          if (retained.indexes().isEmpty()) {
            add(new CatalogEvent.KeyRemoved(next(), key));
          } else if (!retained.equals(stored)) {
            add(new CatalogEvent.KeySet(next(), key, retained.toJson()));
          }
        });
  }

  static Set<String> keys(CatalogState state, String prefix) {
    return state.keysBelow(prefix).keySet();
  }

  private long next() {
    return state.index() + 1;
  }

  private void add(CatalogEvent event) {
    events.add(event);
    state = CatalogStateMachine.evolve(state, event);
  }
}
