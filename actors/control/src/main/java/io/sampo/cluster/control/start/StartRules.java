package io.sampo.cluster.control.start;

import io.sampo.cluster.control.start.StartFacts.OwnCluster;
import io.sampo.cluster.control.start.StartFacts.Rival;
import io.sampo.cluster.control.start.StartFacts.Volume;
import io.sampo.cluster.control.start.StartRule.Action;
import java.util.Optional;

/// Decides every start of a node: whether it founds a cluster, resumes as the member that it was,
/// joins, or refuses to run. Pure.
///
/// ## Terms
///
/// - The *volume* is the storage folder. Its metadata name the peer's *own cluster*.
/// - A *twin* is another process that runs as the same member, on a copy of the volume.
/// - A peer *parts* from its cluster by `--reinit` or a standalone start. It then is the only
///   member of a *successor*: a cluster with a new id, which remembers its *ancestor*.
/// - A *rival* is another running cluster of the same ancestry that expects this peer.
/// - A member has *forked* if a majority has applied other Raft entries at the same indexes.
/// - The *bootstrap peer* is the one that `--bootstrap` names.
///
/// {@link StartFacts} lists the cases of each, and {@link StartRule} the results.
///
/// ## Steps
///
/// 1. The peer reads its volume and its flags.
/// 2. It asks the peers that these name, with a {@link PeerSurvey}.
/// 3. {@link StartEvidence} reduces the responses to facts, and this class decides.
/// 4. After {@link StartRule#WAIT} it goes back to step 2. Any other result is final, except that
///    the Raft leader can still refuse a join, in `AdmissionRules`.
///
/// The first row that fits the facts chooses the method that decides:
///
/// | facts | decided by |
/// |---|---|
/// | It is a member that has lost its metadata. | {@link Refill} |
/// | The volume has no metadata. | It joins, founds a cluster, or refuses if it has shards. |
/// | `cluster.enabled` is off. | {@link #standalone} |
/// | It is a copy that has run standalone, and no cluster misses it. | It stays on its own. |
/// | It has a bootstrap peer, and `--reinit` or no cluster to go back to. | {@link #join} |
/// | It was removed. | It stays removed, unless `--reinit` is clearly meant. |
/// | It has `--reinit`, or is a copy of an only member. | {@link #reinit} |
/// | Otherwise | {@link #resume} |
///
/// ## Invariants
///
/// `StartRulesTest` checks these for all inputs:
///
/// - Only an empty volume founds a cluster.
/// - A member that has lost its metadata never runs again. Its peer can only join.
/// - A member never parts from a cluster that has a majority with it. A copy may, while its
///   original runs there.
/// - No second process runs as a member that is heard.
/// - A forked member never resumes. Its peer joins as a new member.
/// - Any other peer gives up metadata for older ones only with `--discard-metadata`.
/// - Silence alone never stops a member that is started without `--reinit`.
/// - Waiting ends.
///
/// See `docs/contributing/protocols.md#joining-and-leaving`.
public final class StartRules {
  private StartRules() {}

  public static StartRule decide(StartFacts facts) {
    var rule = checkHistory(facts, choose(facts));
    var action = rule.action();
    assert action != Action.FOUND || facts.volume() == Volume.EMPTY : "founds a cluster over data";
    assert !(parts(action) && facts.volume().isMember() && facts.own().hasMajority())
        : "parts from a majority";
    assert !(action == Action.RESUME && facts.isClustered() && facts.own() == OwnCluster.TWIN)
        : "runs beside its twin";
    assert action != Action.FOLLOW || facts.discardsMetadata() || !isOlder(facts.rival())
        : "gives up newer metadata";
    assert action != Action.WAIT || !facts.hasWaited() : "waits for ever";
    return rule;
  }

  private static StartRule checkHistory(StartFacts facts, StartRule rule) {
    boolean resumes = rule.action() == Action.RESUME && facts.isClustered();
    return resumes && facts.own() == OwnCluster.FORKED ? StartRule.FORKED : rule;
  }

  private static boolean parts(Action action) {
    return action == Action.REINIT || action == Action.DETACH || action == Action.STAY_DETACHED;
  }

  private static boolean isOlder(Rival rival) {
    return rival == Rival.OLDER_SENIOR || rival == Rival.OLDER_SUCCESSOR;
  }

  private static StartRule choose(StartFacts facts) {
    var volume = facts.volume();
    if (volume == Volume.LOST) {
      return facts.isClustered() ? StartRule.REFILL : StartRule.NO_METADATA;
    }
    if (volume == Volume.EMPTY || volume == Volume.ORPHAN) {
      if (facts.isClustered() && facts.hasBootstrap()) {
        return StartRule.JOIN;
      }
      return volume == Volume.EMPTY ? StartRule.FOUND : StartRule.NO_METADATA;
    }
    if (!facts.isClustered()) {
      return standalone(facts);
    }
    if (isDetachedCopy(facts)) {
      return StartRule.STAY_DETACHED;
    }
    boolean needsCluster = volume == Volume.BLANK || volume == Volume.DIVERGED || facts.isRemoved();
    if (facts.hasBootstrap() && (facts.reinit() || needsCluster)) {
      return join(facts);
    }
    if (facts.isRemoved()) {
      // Beside its cluster and at its old URI, --reinit is more likely left over than meant.
      boolean isApart = facts.hasMoved() || facts.own() == OwnCluster.SILENT;
      return facts.reinit() && isApart ? StartRule.REINIT : StartRule.STAY_REMOVED;
    }
    return facts.reinit() || isCopyOfOnlyMember(facts) ? reinit(facts) : resume(facts);
  }

  /** Decides a start without {@code cluster.enabled}. */
  private static StartRule standalone(StartFacts facts) {
    if (facts.volume() == Volume.REMOVED) {
      return StartRule.DETACH;
    }
    if (facts.volume() != Volume.MEMBER) {
      return StartRule.RESUME;
    }
    return switch (facts.own()) {
      case TWIN, REMOVED, SILENT -> StartRule.DETACH; // no running cluster lacks this disk
      case HEARS_TWIN -> afterWaiting(facts, StartRule.DETACH);
      case FORKED, WORKING, CLAIMS_LEADER, NEEDS_VOTE, NEWER_MINORITY, MINORITY ->
          StartRule.CLUSTER_DISABLED;
    };
  }

  /** Returns true if a peer that has run standalone is at a new URI, and no cluster misses it. */
  private static boolean isDetachedCopy(StartFacts facts) {
    var own = facts.own();
    return facts.volume() == Volume.DETACHED
        && facts.hasMoved()
        && !facts.hasBootstrap()
        && facts.rival() == Rival.NONE
        && (own == OwnCluster.SILENT || own == OwnCluster.TWIN || own == OwnCluster.REMOVED);
  }

  /** Returns true for a copy that has no members to split, and asks to join no cluster. */
  private static boolean isCopyOfOnlyMember(StartFacts facts) {
    return !facts.volume().isMember()
        && facts.own() == OwnCluster.TWIN
        && facts.hasMoved()
        && !facts.hasBootstrap();
  }

  /** Decides for a peer that asks to become a new member of the bootstrap peer's cluster. */
  private static StartRule join(StartFacts facts) {
    boolean hasClusterToLose =
        !facts.isRemoved() && facts.volume() != Volume.BLANK && facts.volume() != Volume.SOLE;
    return switch (facts.bootstrap()) {
      case FOREIGN ->
          hasClusterToLose && !facts.discardsMetadata() ? resume(facts) : StartRule.JOIN;
      case RELATED -> joinUnlessNewer(facts);
      case OWN -> checkTwin(facts).orElseGet(() -> rejoin(facts));
      case SILENT, NONE -> checkTwin(facts).orElseGet(() -> joinSilent(facts));
    };
  }

  private static StartRule joinUnlessNewer(StartFacts facts) {
    return facts.isNewerThanBootstrap() && !facts.discardsMetadata()
        ? StartRule.NEWER_THAN_BOOTSTRAP
        : StartRule.JOIN;
  }

  /** Decides for a peer that asks to join its own cluster again. */
  private static StartRule rejoin(StartFacts facts) {
    if (facts.isRemoved()) {
      return StartRule.JOIN;
    }
    if (facts.own() == OwnCluster.FORKED) {
      return StartRule.FORKED;
    }
    var rule = joinUnlessNewer(facts);
    if (facts.own() == OwnCluster.NEEDS_VOTE) {
      return StartRule.NEEDLESS_REINIT; // without its vote, no leader could admit it
    }
    if (!facts.own().hasMajority()) {
      return afterWaiting(facts, StartRule.NO_CLUSTER);
    }
    // A claim of a leader may end, and members that seem older may only be catching up.
    return facts.own() == OwnCluster.WORKING && rule == StartRule.JOIN
        ? rule
        : afterWaiting(facts, rule);
  }

  private static StartRule joinSilent(StartFacts facts) {
    if (!facts.isRemoved() && facts.own().hasMajority()) {
      return StartRule.NEEDLESS_REINIT;
    }
    return facts.rival() == Rival.SENIOR || facts.rival() == Rival.SUCCESSOR
        ? StartRule.FOLLOW
        : afterWaiting(facts, StartRule.NO_CLUSTER);
  }

  /** Decides for a peer that asks to go on as the only member. */
  private static StartRule reinit(StartFacts facts) {
    if (facts.rival() == Rival.SENIOR || facts.rival() == Rival.OLDER_SENIOR) {
      return resume(facts);
    }
    if (!facts.volume().isMember()) {
      return StartRule.REINIT;
    }
    var ofCopy = facts.hasMoved() ? StartRule.REINIT : StartRule.TWIN;
    var withMajority = facts.hasMoved() ? StartRule.AMBIGUOUS_REINIT : StartRule.NEEDLESS_REINIT;
    return switch (facts.own()) {
      case TWIN -> ofCopy;
      case HEARS_TWIN -> afterWaiting(facts, ofCopy);
      case FORKED, WORKING, NEEDS_VOTE -> withMajority;
      case CLAIMS_LEADER -> afterWaiting(facts, withMajority);
      case REMOVED, NEWER_MINORITY, MINORITY, SILENT -> reinitWithoutMajority(facts);
    };
  }

  private static StartRule reinitWithoutMajority(StartFacts facts) {
    if (facts.rival() == Rival.SUCCESSOR && !facts.hasMoved()) {
      return StartRule.FOLLOW; // another survivor was faster
    }
    if (facts.own() == OwnCluster.NEWER_MINORITY && !facts.discardsMetadata()) {
      return StartRule.NEWER_SURVIVOR;
    }
    // After an earlier recovery, the flag may be left over, and the others just slower to start.
    return facts.wasReinitialized() ? afterWaiting(facts, StartRule.REINIT) : StartRule.REINIT;
  }

  /** Decides for a peer that is to go on as the member that it was. */
  private static StartRule resume(StartFacts facts) {
    return checkTwin(facts).or(() -> checkRival(facts)).orElseGet(() -> checkBootstrap(facts));
  }

  private static Optional<StartRule> checkTwin(StartFacts facts) {
    return switch (facts.own()) {
      case TWIN -> Optional.of(StartRule.TWIN);
      case HEARS_TWIN -> Optional.of(afterWaiting(facts, StartRule.TWIN));
      case FORKED, REMOVED, WORKING, CLAIMS_LEADER, NEEDS_VOTE, NEWER_MINORITY, MINORITY, SILENT ->
          Optional.empty();
    };
  }

  private static Optional<StartRule> checkRival(StartFacts facts) {
    boolean lacksMajority = facts.volume().isMember() && !facts.own().hasMajority();
    var ifOlder = facts.discardsMetadata() ? StartRule.FOLLOW : StartRule.NEWER_THAN_RIVAL;
    return switch (facts.rival()) {
      case SENIOR -> Optional.of(StartRule.FOLLOW);
      case OLDER_SENIOR -> Optional.of(ifOlder);
      case SUCCESSOR -> Optional.of(StartRule.FOLLOW).filter(_ -> lacksMajority);
      case OLDER_SUCCESSOR -> Optional.of(ifOlder).filter(_ -> lacksMajority);
      case NONE -> Optional.empty();
    };
  }

  private static StartRule checkBootstrap(StartFacts facts) {
    boolean isSole = facts.volume() == Volume.SOLE;
    return switch (facts.bootstrap()) {
      case NONE -> StartRule.RESUME;
      case SILENT -> isSole ? StartRule.IGNORED_BOOTSTRAP : StartRule.RESUME;
      case RELATED, FOREIGN -> isSole ? StartRule.DATA_AND_BOOTSTRAP : StartRule.IGNORED_BOOTSTRAP;
      case OWN -> predatesItsCluster(facts) ? StartRule.JOIN : StartRule.RESUME;
    };
  }

  /**
   * Returns true for a volume from a time when its peer was the only member. It would elect itself
   * beside the leader of the peers that have joined since.
   */
  private static boolean predatesItsCluster(StartFacts facts) {
    return !facts.volume().isMember()
        && !facts.isNewerThanBootstrap()
        && (facts.own().hasMajority() || facts.own() == OwnCluster.REMOVED);
  }

  private static StartRule afterWaiting(StartFacts facts, StartRule rule) {
    return facts.hasWaited() ? rule : StartRule.WAIT;
  }
}
