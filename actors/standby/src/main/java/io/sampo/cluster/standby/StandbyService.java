package io.sampo.cluster.standby;

import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.data.feed.CatalogBarrier;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceCodec;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the {@link StandbyApi} on any peer. Each request runs on a thread of its own. */
public final class StandbyService implements StandbyApi {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyService.class);

  private static final PeerCall<Boolean, LinkStatus> STATUS =
      PeerCall.json(PeerRpcService.STANDBY, Boolean.class, LinkStatus.class);

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The most lag with which a switchover starts. With more, the primary would stay read-only for
   * too long.
   */
  private static final Duration MAX_SWITCHOVER_LAG = Duration.ofSeconds(30);

  /**
   * How long a request waits for a switchover's outcome. It leaves time for a new Raft leader to
   * run the switchover again.
   */
  private static final Duration SWITCHOVER_WAIT = Takeover.TIMEOUT.multipliedBy(3);

  private static final int MAX_SELECTED = 1_000;
  private static final int MAX_SERVED_REQUESTS = 256;
  private static final int MAX_COMMIT_ATTEMPTS = 3;

  /** The heap to reserve for each byte of a standby's request. */
  private static final int HEAP_PER_BYTE = 8;

  private final Site site;
  private final Map<String, Remote> remotes;
  private final SourceServer server;
  private final LinkRunner runner;
  private final Semaphore served = new Semaphore(MAX_SERVED_REQUESTS);

  /** Creates the service; {@code remotes} are the other clusters by their configured names. */
  public StandbyService(Site site, Map<String, Remote> remotes) {
    this.site = site;
    this.remotes = new TreeMap<>(remotes);
    var barrier = new CatalogBarrier(site.catalog(), site.metadata());
    server = new SourceServer(site, new PrimaryFence(site, this.remotes), barrier);
    runner = new LinkRunner(site, this::remote);
    site.peerClient().serve(STATUS, _ -> run(runner::status));
  }

  /**
   * Starts the service. It runs the followers whenever the cluster is a standby and this peer leads
   * Raft.
   */
  public void start() {
    runner.start();
  }

  public void stop() {
    runner.stop();
  }

  /** Returns the status without asking another peer; empty unless this one runs the followers. */
  public Optional<LinkStatus> ownStatus() {
    return site.link().filter(_ -> runner.isLeader()).map(_ -> runner.status());
  }

  @Override
  public CompletionStage<StandbyStatus> status() {
    return run(() -> currentStatus().describe());
  }

  private LinkStatus currentStatus() {
    if (site.link().isEmpty() || runner.isLeader()) {
      return runner.status();
    }
    var leader = site.raftLeader().get().filter(site.peerClient()::canAsk);
    try {
      if (leader.isPresent()) {
        return site.await(site.peerClient().ask(leader.get(), STATUS, true, STATUS_TIMEOUT));
      }
    } catch (RejectedException e) {
      LOG.debug("The leader has not reported its followers: {}", e.getMessage());
    }
    return site.report(
        StatusReporter.Observed.nothing(
            null, "The cluster has no leader that responds, so no peer follows the remote"));
  }

  @Override
  public CompletionStage<Boolean> follow(String name, List<String> collections) {
    return run(() -> {
      if (collections.size() > MAX_SELECTED) {
        throw RejectedException.badRequest(
            "At most %d collections can be named; name none to follow all".formatted(MAX_SELECTED));
      }
      var listing = remote(name).list();
      var names = collections.stream().distinct().sorted().toList();
      checkSource(name, listing, names);
      return change(now -> relink(now, name, names, listing));
    });
  }

  private List<CatalogCommand> relink(
      Optional<StandbyLink> now, String remote, List<String> names, Listing listing) {
    now.ifPresent(StandbyService::checkNotSwitching);
    var state = site.state();
    var kept =
        now.filter(link -> FollowedNames.of(state, link).names().equals(names))
            .map(StandbyLink::collections)
            .orElse(List.of());
    // Even an unchanged link gets a new term. That restarts its driver, so that the next status
    // comes from a listing made after this request.
    var link =
        new StandbyLink(
            now.map(StandbyLink::id).orElseGet(site.ids()),
            remote,
            kept,
            site.newTerm(),
            null,
            null);
    var followed = new FollowedNames(link, names).resolve(listing);
    var commands = new ArrayList<CatalogCommand>();
    if (now.isEmpty()) {
      for (var entry : new Failback(state, listing).leftovers(followed)) {
        commands.add(
            StandbyKey.role(entry.uuid())
                .set(site.newRole(link, entry.uuid(), StandbyRole.State.STOPPED)));
      }
    }
    commands.addAll(followed.store());
    return commands;
  }

  private void checkSource(String name, Listing listing, List<String> selected) {
    var state = site.state();
    for (var source : listing.collections()) {
      if (state.collection(source.id()).isPresent()) {
        throw RejectedException.badRequest("Remote `%s` is this cluster".formatted(name));
      }
      if (source.follows() != null && state.collection(source.follows()).isPresent()) {
        throw RejectedException.badRequest(
            "Remote `%s` is a standby of this cluster. Switch over or promote there"
                .formatted(name));
      }
    }
    var sources = listing.byName();
    for (var collection : selected) {
      if (!sources.containsKey(collection) && !listing.aliases().containsKey(collection)) {
        throw RejectedException.notFound(
            "Remote `%s` has no collection `%s`".formatted(name, collection));
      }
    }
  }

  @Override
  public CompletionStage<Boolean> overwrite(String collection) {
    return run(() -> {
      var link = checkNotSwitching(requireLink(site.link()));
      var remote = remote(link.remote());
      var entry = site.state().require(collection);
      new RoleAssigner(site, remote, link, remote.list()).overwrite(entry);
      site.awaitPropagation();
      return true;
    });
  }

  @Override
  public CompletionStage<Boolean> switchOver() {
    return run(() -> {
      site.checkDisks();
      checkReady(checkNotSwitching(requireLink(site.link())), currentStatus());
      var id = site.ids().get();
      change(now ->
          List.of(StandbyKey.LINK.set(checkNotSwitching(requireLink(now)).withTakeover(id))));
      if (!site.awaitLink(
          now -> now.filter(link -> id.equals(link.takeover())).isEmpty(), SWITCHOVER_WAIT)) {
        throw new RejectedException(new Rejection.Timeout("switchover", SWITCHOVER_WAIT));
      }
      if (StandbyKey.PROMOTION
          .get(site.state())
          .filter(promotion -> id.equals(promotion.switchover()))
          .isEmpty()) {
        throw RejectedException.badRequest(
            "The switchover was aborted: "
                + Objects.requireNonNullElse(currentStatus().switchoverError(), "see the logs"));
      }
      site.awaitPropagation();
      return true;
    });
  }

  /**
   * Rejects a switchover for the reasons that are known before the primary is fenced. The {@link
   * Takeover} compares the sites again after that.
   */
  private void checkReady(StandbyLink link, LinkStatus status) {
    if (status.error() != null) {
      throw RejectedException.badRequest("A switchover needs both clusters. " + status.error());
    }
    var listing = remote(link.remote()).list();
    Difference.checkSwitchover(
        site.compare(link, listing).differences().stream()
            .filter(difference -> difference.remedy() != null)
            .toList());
    Difference.checkSwitchover(
        status.differences().stream()
            .filter(difference -> difference.kind() == Difference.Kind.DEFINITION)
            .toList());
    for (var copy : status.collections()) {
      var cause = copy.error() == null ? "" : ": " + copy.error();
      if (copy.state() != LinkStatus.State.FOLLOWING) {
        throw RejectedException.badRequest(
            "Collection `%s` does not follow its source yet; its state is `%s`%s"
                .formatted(copy.name(), copy.state().name().toLowerCase(Locale.ROOT), cause));
      }
      if (copy.lagMillis() != null && copy.lagMillis() > MAX_SWITCHOVER_LAG.toMillis()) {
        throw RejectedException.badRequest(
            "Collection `%s` is more than %d s behind its source%s"
                .formatted(copy.name(), MAX_SWITCHOVER_LAG.toSeconds(), cause));
      }
    }
  }

  @Override
  public CompletionStage<Boolean> promote() {
    return run(() -> {
      site.checkDisks();
      change(now -> {
        requireLink(now);
        return new ExportCursors(site).markFollowed();
      });
      change(now ->
          List.of(
              StandbyKey.PROMOTION.set(new Promotion(requireLink(now).id(), null)),
              StandbyKey.SELECTION.remove(),
              StandbyKey.LINK.remove()));
      LOG.warn("This cluster was promoted without its source, and accepts writes");
      return true;
    });
  }

  @Override
  public CompletionStage<Comparison> compare(String collection) {
    return run(() -> {
      var remote = remote(requireLink(site.link()).remote());
      var entry = site.state().require(collection);
      var role =
          site.role(entry.uuid())
              .orElseThrow(() ->
                  RejectedException.badRequest(
                      "Collection `%s` has no source".formatted(entry.name())));
      var source = run(() -> remote.call(new SourceRequest.GetDigest(role.source())));
      var own = new StoredPoints(site, entry.uuid(), null, Reservation.UNLIMITED).digest();
      var theirs = site.await(source);
      return new Comparison(
          own.summary().equals(theirs.summary()),
          own.points(),
          own.summary(),
          theirs.points(),
          theirs.summary());
    });
  }

  @Override
  public CompletionStage<byte[]> serve(byte[] body, boolean mayChange, Reservation memory) {
    return run(() -> {
      if (!served.tryAcquire()) {
        throw new RejectedException(
            new Rejection.Overloaded(
                "too many requests of standby clusters (limit: " + MAX_SERVED_REQUESTS + ")"));
      }
      try {
        memory.grow((long) HEAP_PER_BYTE * body.length);
        var request = SourceCodec.readRequest(body);
        if (request instanceof SourceRequest.Control && !mayChange) {
          throw RejectedException.badRequest("This request belongs to /standby/control");
        }
        return SourceCodec.write(server.respond(request, memory));
      } finally {
        served.release();
      }
    });
  }

  /**
   * Commits the commands that a function returns for the present link. If the link changes
   * meanwhile, as when a new Raft leader claims it, the function is called again.
   */
  private boolean change(Function<Optional<StandbyLink>, List<CatalogCommand>> commands) {
    for (int attempt = 1; ; attempt++) {
      var link = site.link();
      var wanted = commands.apply(link);
      try {
        site.commitAll(link.orElse(null), wanted);
        site.awaitPropagation();
        return true;
      } catch (RejectedException e) {
        if (!(e.rejection() instanceof Rejection.ShardUnavailable)
            || attempt == MAX_COMMIT_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private Remote remote(String name) {
    var remote = remotes.get(name);
    if (remote == null) {
      throw RejectedException.badRequest(
          "The configuration of peer %s has no section `remotes.%s`. It has: %s"
              .formatted(
                  site.self(),
                  ErrorTextTruncator.abbreviate(name, 100),
                  remotes.isEmpty() ? "none" : String.join(", ", remotes.keySet())));
    }
    return remote;
  }

  private static StandbyLink requireLink(Optional<StandbyLink> link) {
    return link.orElseThrow(() -> RejectedException.badRequest("This cluster is not a standby"));
  }

  private static StandbyLink checkNotSwitching(StandbyLink link) {
    if (link.isSwitching()) {
      throw RejectedException.badRequest(
          "A switchover with `%s` is running".formatted(link.remote()));
    }
    return link;
  }

  private <T> CompletionStage<T> run(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, site.executor());
  }
}
