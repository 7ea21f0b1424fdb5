package io.sampo.cluster.control.start;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a running peer out of service once a {@linkplain StartFacts.Rival rival} has replaced its
 * cluster, so that the two never serve side by side. The test is whether {@link StartRules} would
 * still let the peer resume. Nothing changes on disk, and the next start decides what follows.
 *
 * <p>A peer that has forked from its own cluster has no leader either, and asks for a restart.
 *
 * <p>Peers of different clusters exchange no other messages. So the peer surveys its own members
 * while it has no leader, and the members of its last ancestor that have not followed.
 */
public final class RivalWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RivalWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Peers asked per round. In a larger cluster they take turns. */
  private static final int MAX_ASKED = 5;

  private final RunningMember self;
  private final Runnable leave;
  private final Runnable restart;

  // Rounds never overlap, so these need no lock.
  private boolean hadLeader = true;
  private int turn;

  /**
   * Creates the watch.
   *
   * @param leave stops this peer's part in its cluster
   * @param restart does the same, and has the node start again
   */
  public RivalWatch(RunningMember self, Runnable leave, Runnable restart) {
    this.self = self;
    this.leave = leave;
    this.restart = restart;
  }

  /** Schedules the next round. Rounds follow each other until this peer's Raft member stops. */
  public void schedule() {
    self.scheduler().later(INTERVAL, this::check);
  }

  private void check() {
    if (self.hasStopped()) {
      return;
    }
    var view = self.group().view();
    boolean isLeaderless = !hadLeader && view.leader().isEmpty();
    hadLeader = view.leader().isPresent();
    if (!isLeaderless && self.lineage().ancestors().isEmpty()) {
      schedule();
      return;
    }
    var evidence = self.evidence(StartFlags.of(self.uri(), Optional.empty()));
    self.survey()
        .ask(evidence, sample(evidence, isLeaderless), _ -> false)
        .thenCompose(this::confirm)
        .whenComplete((_, _) -> schedule());
  }

  private List<String> sample(StartEvidence evidence, boolean isLeaderless) {
    var uris = new ArrayList<>(evidence.urisToAsk());
    if (!isLeaderless) {
      evidence.self().others().forEach(peer -> uris.remove(peer.uri()));
    }
    var sample = new ArrayList<String>();
    for (int i = 0; i < Math.min(MAX_ASKED, uris.size()); i++) {
      turn = (turn + 1) % uris.size();
      sample.add(uris.get(turn));
    }
    return sample;
  }

  /** Asks all peers before it acts, because a sample cannot show a majority. */
  private CompletionStage<Void> confirm(StartEvidence sampled) {
    return sampled.rivalAnswer().isEmpty() && !sampled.showsConflict()
        ? CompletableFuture.completedStage(null)
        : self.survey().ask(sampled, sampled.urisToAsk(), _ -> false).thenAccept(this::judge);
  }

  private void judge(StartEvidence evidence) {
    var rule = StartRules.decide(evidence.facts(true));
    if (rule == StartRule.FORKED) {
      LOG.warn("The other peers have another history of the metadata. Restarting to take theirs");
      restart.run();
      return;
    }
    if (rule == StartRule.FOLLOW) {
      LOG.warn(
          "The cluster at {} has replaced this peer's, so it rejects requests. Restart it to join",
          evidence.rivalAnswer().orElseThrow().uri());
      leave.run();
    } else if (rule == StartRule.NEWER_THAN_RIVAL) {
      LOG.error("Rejecting requests, because {}", StartAdvice.of(rule, evidence).orElseThrow());
      leave.run();
    }
  }
}
