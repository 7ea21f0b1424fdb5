package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.job.ClaimedJob;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.cluster.standby.remote.Remote;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link LinkDriver} while this peer leads Raft and the cluster is a standby. It sets no
 * timer while the cluster is not a standby. Thread-safe.
 */
final class LinkRunner {
  private static final Logger LOG = LoggerFactory.getLogger(LinkRunner.class);
  private static final Duration POLL = Duration.ofMillis(200);

  /** The key of the only claim, because a cluster has at most one link. */
  private static final String LINK = "link";

  private final Site site;
  private final Function<String, Remote> remotes;
  private final ClaimedJob<String, LinkDriver> job;
  private volatile String error = "The followers are starting";

  LinkRunner(Site site, Function<String, Remote> remotes) {
    this.site = site;
    this.remotes = remotes;
    var claiming =
        new RepeatedTask(
            site.scheduler()::nanoTime,
            site.executor(),
            POLL,
            POLL,
            this::reconcile,
            cause -> LOG.warn("Cannot check which peer follows the remote now: {}", cause));
    job = new ClaimedJob<>(site.scheduler(), POLL, () -> site.link().isPresent(), claiming);
  }

  void start() {
    site.catalog().listen(_ -> job.resume());
    job.resume();
  }

  void stop() {
    job.stop().forEach(LinkDriver::close);
  }

  boolean isLeader() {
    return site.raftLeader().get().equals(Optional.of(site.self()));
  }

  LinkStatus status() {
    return site.report(
        job.find(LINK)
            .filter(driver -> driver.drives(site.link()))
            .map(LinkDriver::observed)
            .orElseGet(() -> StatusReporter.Observed.nothing(site.self().value(), error)));
  }

  private void reconcile() {
    var running = job.find(LINK);
    var link = site.link();
    if (running.filter(driver -> isLeader() && driver.drives(link)).isEmpty()) {
      job.release(LINK);
      link.filter(_ -> isLeader()).ifPresent(this::claim);
    }
  }

  private void claim(StandbyLink link) {
    try {
      var remote = remotes.apply(link.remote());
      var claimed = link.withTerm(site.newTerm());
      site.commit(link, StandbyKey.LINK.set(claimed));
      job.acquire(LINK, () -> new LinkDriver(site, remote, claimed.term()));
      job.wake();
      LOG.info("This peer follows remote {} for the cluster", link.remote());
    } catch (RuntimeException e) {
      if (!StandbyErrors.describe(e).equals(error) && site.link().equals(Optional.of(link))) {
        error = StandbyErrors.describe(e);
        LOG.warn("Cannot follow remote {} now, and will retry: {}", link.remote(), error);
      }
    }
  }
}
