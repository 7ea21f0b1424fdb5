package io.sampo.cluster.control.start;

import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this peer's URI whenever the metadata list another one. Thread-safe.
 *
 * <p>The peer votes meanwhile, or peers that have all moved could never elect a leader. Each
 * attempt surveys the known URIs again, because the bootstrap peer may be the only way to find the
 * others, and may start later.
 */
public final class MoveAnnouncer {
  private static final Logger LOG = LoggerFactory.getLogger(MoveAnnouncer.class);
  private static final Backoff BACKOFF = Backoff.ofMillis(100, 1_000);
  private static final int ATTEMPTS_PER_WARNING = 10;

  /** Other members asked per attempt. Each forwards the request to the leader. */
  private static final int MAX_ASKED = 2;

  private final RunningMember self;
  private final String version;
  private final JoinClient joins;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Creates the announcer; {@code version} is this peer's, as reported to clients. */
  public MoveAnnouncer(RunningMember self, String version, JoinClient joins) {
    this.self = self;
    this.version = version;
    this.joins = joins;
  }

  /** Announces now and after later changes of the metadata, until the Raft member stops. */
  public void start() {
    self.metadata().listen(_ -> wake());
    wake();
  }

  /** Returns true while the registry lists this peer at another URI. */
  public boolean isPending() {
    var registered = self.metadata().state().peers().uriOf(self.group().view().self());
    return registered.isPresent() && !registered.get().equals(self.uri());
  }

  private void wake() {
    if (isPending() && busy.compareAndSet(false, true)) {
      retry(1);
    }
  }

  private void retry(int attempt) {
    self.scheduler().later(BACKOFF.after(attempt), () -> announce(attempt));
  }

  private void announce(int attempt) {
    if (self.hasStopped()) {
      return;
    }
    if (!isPending()) {
      busy.set(false);
      wake(); // a change may have come just before
      return;
    }
    if (attempt % ATTEMPTS_PER_WARNING == 0) {
      LOG.warn(
          "This peer is not ready until its cluster has registered its new URI {}. Start a majority"
              + " of the peers. If they have all moved, give them the same --bootstrap: the new URI"
              + " of one of them. To go on without them, restart it with --reinit and without"
              + " --bootstrap",
          self.uri());
    }
    var evidence = self.evidence(self.flags());
    self.survey()
        .ask(evidence, evidence.urisToAsk(), StartEvidence::knowsLeader)
        .thenCompose(this::request)
        .whenComplete((_, _) -> retry(attempt + 1));
  }

  private CompletionStage<?> request(StartEvidence evidence) {
    var member = evidence.self().member();
    var request =
        new JoinRequest(
            member.peer().value(),
            self.uri(),
            version,
            member.value(),
            evidence.run(),
            PeerProtocolVersions.CURRENT,
            evidence.self().cluster(),
            null,
            false);
    var leaders =
        evidence
            .memberAnswers()
            .filter(answer -> answer.standing().hasLeader())
            .map(StartEvidence.Answer::uri)
            .limit(MAX_ASKED);
    return Futures.all(
        Stream.concat(Stream.of(self.uri()), leaders)
            .map(at -> joins.send(request, PeerAddress.of(at)))
            .toList());
  }
}
