package io.sampo.cluster.data.salvage;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.salvage.Remains;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.iq80.leveldb.Options;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a {@link Salvage} on the keeper's peer: at an operator's request, or by itself if the
 * donors make up for all damage. One runs at a time. Thread-safe.
 */
public final class SalvageService implements SalvageApi {
  private static final Logger LOG = LoggerFactory.getLogger(SalvageService.class);
  private static final Duration POLL = Duration.ofSeconds(1);

  /** An attempt may read all replicas. A change of the reachable ones ends the pause. */
  private static final Backoff ATTEMPTS = new Backoff(POLL, Duration.ofHours(1));

  private final SalvageContext context;

  private final Consumer<LocalReplicaManager.Command> host;
  private final Set<ReplicaId> watched = ConcurrentHashMap.newKeySet();

  public SalvageService(SalvageContext context, Consumer<LocalReplicaManager.Command> host) {
    this.context = context;
    this.host = host;
    new DonorServer(context).start();
    context.serve(SalvageCalls.RUN, this::run);
  }

  /** Watches the replicas that are set aside from now on, any of which may become a keeper. */
  public void startRepairs() {
    context
        .replicas()
        .onOpened(id -> {
          if (context.isSetAside(id) && watched.add(id)) {
            context.scheduler().later(POLL, context.executor(), new Watch(id));
          }
        });
  }

  @Override
  public CompletionStage<SalvageReport> salvage(String collection, ShardId shard, Options options) {
    return CompletableFuture.supplyAsync(
        () -> {
          var id = context.catalog().get().require(collection).replica(shard);
          var keeper =
              context
                  .require(id)
                  .holders(shard, ReplicaState::isActive)
                  .findFirst()
                  .orElseThrow(
                      () -> badRequest("Shard %s has no in-sync replica".formatted(shard)));
          var order = new SalvageCalls.Order(id, options.dryRun(), options.keepUncertain());
          return report(keeper, context.ask(keeper, SalvageCalls.RUN, order));
        },
        context.executor());
  }

  private static SalvageReport report(PeerId keeper, SalvageCalls.Outcome outcome) {
    return new SalvageReport(
        keeper.value(),
        outcome.points(),
        outcome.lostPoints(),
        jsonIds(outcome.lostIds()),
        outcome.unnamedPoints(),
        outcome.uncertainPoints(),
        jsonIds(outcome.uncertainIds()),
        outcome.lostWalRecords(),
        outcome.keptIn());
  }

  private static List<Object> jsonIds(List<String> ids) {
    return ids.stream().<Object>map(id -> id.contains("-") ? id : new BigInteger(id)).toList();
  }

  private synchronized SalvageCalls.Outcome run(SalvageCalls.Order order) {
    var id = order.id();
    if (!context.isKeeper(id)) {
      throw badRequest(
          "Shard %s needs no salvage: it has an in-sync replica that is not set aside"
              .formatted(id.shard()));
    }
    boolean isOutdated = context.files().isOutdated(id);
    if (isOutdated && !order.keepUncertain()) {
      throw badRequest(
          "The files of shard %s are from another moment than the cluster's metadata, so all their points are uncertain. Pass --keep-uncertain to serve them"
              .formatted(id.shard()));
    }
    SalvageCalls.Outcome outcome;
    try (var donors = new Donors(context, id)) {
      outcome =
          whileHeld(
              donors,
              salvage -> {
                var surveyed = salvage.survey();
                if (!surveyed.losesNothing()) {
                  donors.requireAll();
                }
                return order.dryRun()
                    ? surveyed
                    : salvage.rebuild(surveyed, order.keepUncertain(), true);
              });
    }
    if (!order.dryRun()) {
      LOG.warn(
          "Salvaged {}. Its damaged files and losses are in {}",
          context.folder(id),
          outcome.keptIn());
      var opened = new CompletableFuture<Void>();
      host.accept(new LocalReplicaManager.Command.Await(List.of(id), opened));
      Futures.join(opened);
      context.files().announceLoss(id);
    }
    return isOutdated ? outcome.withUnknownLoss() : outcome;
  }

  private synchronized void repair(ReplicaId id) {
    var folder = context.folder(id);
    if (!context.isKeeper(id) || context.files().isOutdated(id)) {
      return;
    }
    try (var donors = new Donors(context, id)) {
      if (donors.isEmpty()) {
        return;
      }
      var outcome =
          whileHeld(
              donors,
              salvage -> {
                var surveyed = salvage.survey();
                return surveyed.losesNothing() ? salvage.rebuild(surveyed, false, false) : surveyed;
              });
      if (outcome.losesNothing()) {
        LOG.warn("Rebuilt {} from the intact points of all replicas, without a loss", folder);
      } else {
        LOG.warn(
            "The other replicas cannot make up for the damage in {}. See 'sampo salvage'", folder);
      }
    }
  }

  /** Keeps the replica from opening and from being removed meanwhile. It is opened afterwards. */
  private SalvageCalls.Outcome whileHeld(
      Donors donors, Function<Salvage, SalvageCalls.Outcome> work) {
    var id = donors.id();
    var held = new CompletableFuture<Void>();
    host.accept(new LocalReplicaManager.Command.Hold(id, held));
    Futures.join(held);
    try (var remains =
        Remains.open(context.copies().disk(), context.folder(id), donors.entry().config())) {
      return work.apply(new Salvage(context, remains, donors));
    } catch (StorageException e) {
      throw new RejectedException(e.failure().rejection());
    } finally {
      host.accept(new LocalReplicaManager.Command.Release(id));
    }
  }

  /** Tries to repair a replica for as long as it is set aside. */
  private final class Watch implements Runnable {
    private final ReplicaId id;
    private List<PeerId> reachable = List.of();
    private int attempts;
    private long nextNanos = context.scheduler().nanoTime();

    Watch(ReplicaId id) {
      this.id = id;
    }

    @Override
    public void run() {
      try {
        if (context.isKeeper(id) && context.hasCurrentCatalog().getAsBoolean() && isDue()) {
          attempt();
        }
      } catch (RuntimeException e) {
        LOG.warn(
            "Cannot repair shard {} from its other replicas yet: {}", id.shard(), e.toString());
      }
      watched.remove(id);
      if (context.isSetAside(id) && watched.add(id)) {
        context.scheduler().later(POLL, context.executor(), this);
      }
    }

    private void attempt() {
      try {
        repair(id);
      } finally {
        nextNanos = context.scheduler().nanoTime() + ATTEMPTS.after(++attempts).toNanos();
      }
    }

    private boolean isDue() {
      var before = reachable;
      reachable =
          context
              .require(id)
              .holders(id.shard(), _ -> true)
              .filter(context.peers()::canAsk)
              .toList();
      if (!before.containsAll(reachable)) {
        attempts = 0;
      }
      return attempts == 0 || context.scheduler().nanoTime() - nextNanos >= 0;
    }
  }
}
