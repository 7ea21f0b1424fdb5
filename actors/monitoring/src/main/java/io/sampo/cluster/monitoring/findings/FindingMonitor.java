package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.api.monitoring.ClusterOverview.Removal;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.CertificateTerm;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the facts for the {@link Diagnosis}, and logs its findings. Its work depends only on the
 * number of peers. Thread-safe.
 */
public final class FindingMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(FindingMonitor.class);

  /** The interval of the checks, and of the exchange of observations while there is a fault. */
  static final Duration PERIOD = Duration.ofSeconds(2);

  private final Dependencies dependencies;
  private final ObservationExchange exchange;
  private final FindingLog log = new FindingLog();
  private final List<Supplier<List<CertificateTerm>>> sources = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isBlocked = new AtomicBoolean();
  private volatile List<CertificateTerm> certificates = List.of();
  private volatile boolean isStopped;

  /** The sources of the facts. None may block, but the checks on {@code executor} can. */
  public record Dependencies(
      PeerClient client,
      Supplier<List<Member>> members,
      Supplier<Optional<Removal>> removal,
      Supplier<Optional<String>> diskError,
      Supplier<Map<PeerId, Duration>> clockSkews,
      Duration silenceLimit,
      InstantSource clock,
      Scheduler scheduler,
      Executor executor) {}

  public FindingMonitor(Dependencies dependencies) {
    this.dependencies = dependencies;
    exchange = new ObservationExchange(dependencies.client(), dependencies.scheduler()::nanoTime);
  }

  /** Starts the periodic checks, and serves other peers. */
  public void start() {
    exchange.serve(() -> observe(dependencies.members().get()));
    dependencies.scheduler().later(PERIOD, dependencies.executor(), this::check);
  }

  public void stop() {
    isStopped = true;
  }

  /** Adds certificates to warn about. The source is asked at each check, and may read files. */
  public void watch(Supplier<List<CertificateTerm>> source) {
    sources.add(source);
  }

  /** Returns the current findings. Never blocks. */
  public List<Issue.PeerFault> findings() {
    var members = dependencies.members().get();
    var now = dependencies.clock().instant();
    return diagnose(members, observe(members)).stream().map(one -> log.date(one, now)).toList();
  }

  private Observation observe(List<Member> members) {
    return Observation.of(
        dependencies.client().self(),
        members,
        dependencies.diskError().get().orElse(null),
        certificates,
        dependencies.clock().instant());
  }

  private List<Finding> diagnose(List<Member> members, Observation own) {
    var removal = dependencies.removal().get();
    if (removal.isPresent()) {
      return List.of(Diagnosis.ofRemoved(dependencies.client().self(), removal.get()));
    }
    return Diagnosis.of(
        new Facts(
            dependencies.client().self(),
            members,
            exchange.with(own),
            dependencies.clockSkews().get(),
            dependencies.silenceLimit()));
  }

  private void check() {
    if (isStopped) {
      return;
    }
    dependencies.scheduler().later(PERIOD, dependencies.executor(), this::check);
    var members = dependencies.members().get();
    var own = observe(members);
    exchange.share(own, members);
    // The log and the certificates may be on a disk that hangs, which must hold only one thread.
    if (isBlocked.compareAndSet(false, true)) {
      try {
        log.record(diagnose(members, own), dependencies.clock().instant())
            .forEach(FindingMonitor::write);
        certificates = sources.stream().flatMap(source -> source.get().stream()).toList();
      } finally {
        isBlocked.set(false);
      }
    }
  }

  private static void write(FindingLog.Change change) {
    var finding = change.finding();
    if (change.hasEnded()) {
      LOG.info("{} has ended", finding.id());
    } else {
      LOG.warn("{}: {}. {}", finding.id(), finding.description(), finding.remedy());
    }
  }
}
