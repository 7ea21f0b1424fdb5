package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.standby.remote.Remote;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link LinkDriver} while this peer leads Raft and the cluster is a standby. It has no
 * thread in a cluster that is none. Thread-safe.
 */
final class LinkRunner {
  private static final Logger LOG = LoggerFactory.getLogger(LinkRunner.class);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Site site;
  private final Function<String, Remote> remotes;
  private final AtomicBoolean watching = new AtomicBoolean();
  private volatile boolean stopped;
  private volatile @Nullable LinkDriver driver;
  private volatile String error = "The followers are starting";

  LinkRunner(Site site, Function<String, Remote> remotes) {
    this.site = site;
    this.remotes = remotes;
  }

  void start() {
    site.catalog().listen(this::watchIfStandby);
    watchIfStandby(site.state());
  }

  void stop() {
    stopped = true;
    Optional.ofNullable(driver).ifPresent(LinkDriver::stop);
  }

  boolean isLeader() {
    return site.raftLeader().get().equals(Optional.of(site.self()));
  }

  LinkStatus status() {
    var running = driver;
    var state = site.state();
    var observed =
        running != null
                && StandbyKey.LINK
                    .get(state)
                    .filter(link -> link.term() == running.term())
                    .isPresent()
            ? running.observed()
            : StatusReporter.Observed.nothing(site.self().value(), error);
    return new StatusReporter(state, observed, site.peers().known().size(), site.clock().millis())
        .report();
  }

  private void watchIfStandby(CatalogState state) {
    if (!stopped
        && !watching.get()
        && StandbyKey.LINK.get(state).isPresent()
        && watching.compareAndSet(false, true)) {
      site.threads().execute(this::watch);
    }
  }

  private void watch() {
    for (var link = site.link(); link.isPresent() && !stopped; link = site.link()) {
      var running = driver;
      if (running != null && (!isLeader() || running.term() != link.get().term())) {
        running.stop();
        driver = null;
      }
      if (driver == null && isLeader()) {
        claim(link.get());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    Optional.ofNullable(driver).ifPresent(LinkDriver::stop);
    driver = null;
    watching.set(false);
    watchIfStandby(site.state());
  }

  private void claim(StandbyLink link) {
    try {
      var remote = remotes.apply(link.remote());
      var claimed = link.withTerm(site.newTerm());
      site.commit(link, StandbyKey.LINK.set(claimed));
      var started = new LinkDriver(site, remote, claimed.term());
      driver = started;
      site.threads().execute(started);
      LOG.info("This peer follows remote {} for the cluster", link.remote());
    } catch (RuntimeException e) {
      if (!Site.describe(e).equals(error) && site.link().equals(Optional.of(link))) {
        error = Site.describe(e);
        LOG.warn("Cannot follow remote {} now, and will retry: {}", link.remote(), error);
      }
    }
  }
}
