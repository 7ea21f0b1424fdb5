package io.sampo.shard.core;

import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import java.util.Collection;
import java.util.function.BooleanSupplier;

/// What follows from a peer's {@link PeerHealth}. Routing, replication, placement, recovery,
/// leadership and readiness all ask this table, and have no notion of their own of a peer that is
/// up.
///
/// A peer is *sick* if its disk is stalled or has failed, or its Raft member has failed. A *healthy
/// majority* is a majority of the voters that are heard, and neither sick nor behind.
///
/// A peer with several faults gets its worst cell. An empty cell is fit, "last" is a last resort,
/// and a silent peer is unfit for everything.
///
/// | use | low | full | sick | no leader | behind | one way | rejected | cut off | recovery mode |
/// |---|---|---|---|---|---|---|---|---|---|
/// | `CALL` | | | | | | | | | |
/// | `READ` | | | last\* | | last | last | | | last |
/// | `LEAD` | | last | last\* | | last | last | | | last |
/// | `REPLICATE` | | | no\* | | | | | | |
/// | `WORK` | | | no\* | | no | no | | | |
/// | `HOLD` | | | no\* | | no | no | | | no |
/// | `TAKE` | last | no | no\* | | no | no | | | no |
/// | `APPLY` | | | | | no | | | | |
/// | `COORDINATE` | | | no\* | no | no | | | | |
/// | `JOIN` | | | no\* | | no | | no | | |
/// | `READY` | | | no\* | | no | | no | no | |
///
/// \* Only beside a healthy majority. Without one, nothing could replace the peer, and a fault that
/// all peers share would take all of them out of service.
///
/// Two invariants rest on the table:
///
/// - **A peer that is not awaited does not serve by old metadata.** `APPLY` skips only a peer that
///   is silent or behind, and one that is behind rejects its clients' requests for points.
/// - **Health never waives a fence.** A replica that a write stops waiting for is committed as Dead
///   before the write returns, and is first told to serve no more reads (`ReplicaDeactivator`).
///
/// See `docs/contributing/protocols.md#health` for where each part of the health comes from.
public final class HealthPolicy {
  private HealthPolicy() {}

  /**
   * Returns how well a peer suits a use.
   *
   * @param hasHealthyMajority is asked only if the peer is sick
   */
  public static Fitness fitness(
      PeerUse use, PeerHealth health, BooleanSupplier hasHealthyMajority) {
    var fitness = worse(of(use, health.contact()), of(use, health.disk()));
    fitness = worse(fitness, worse(of(use, health.metadata()), of(use, health.mode())));
    if (isSick(health) && hasHealthyMajority.getAsBoolean()) {
      fitness = worse(fitness, whileSick(use));
    }
    assert fitness == Fitness.UNFIT || health.contact() != PeerHealth.Contact.SILENT
        : "a silent peer is used";
    assert fitness == Fitness.FIT
            || use != PeerUse.APPLY
            || health.contact() == PeerHealth.Contact.SILENT
            || health.metadata() == PeerHealth.Metadata.BEHIND
        : "a peer that serves clients is not awaited";
    return fitness;
  }

  /** Returns true if most of the voters can commit metadata changes without the others. */
  public static boolean isHealthyMajority(Collection<PeerHealth> voters) {
    return voters.stream().filter(HealthPolicy::canCommit).count() > voters.size() / 2;
  }

  /**
   * Returns how far a peer reaches. A sick voter cannot commit, so its healthy partner is a half.
   *
   * @param hasWitness whether another peer has a Raft leader, which shows that a majority acts
   * @param isUnopposed whether the peer may go on as {@link Reach#UNOPPOSED}
   */
  public static Reach reach(
      Collection<PeerHealth> voters, BooleanSupplier hasWitness, BooleanSupplier isUnopposed) {
    int reached = 0;
    int working = 0;
    for (var voter : voters) {
      if (voter.contact() != PeerHealth.Contact.SILENT
          && voter.contact() != PeerHealth.Contact.ONE_WAY) {
        reached++;
        working += isSick(voter) ? 0 : 1;
      }
    }
    if (2 * working > voters.size()) {
      return Reach.MAJORITY;
    }
    if (isUnopposed.getAsBoolean()) {
      return Reach.UNOPPOSED;
    }
    if (reached == 0 || 2 * reached < voters.size()) {
      return Reach.MINORITY;
    }
    return 2 * working == voters.size() && !hasWitness.getAsBoolean() ? Reach.HALF : Reach.MAJORITY;
  }

  private static boolean canCommit(PeerHealth health) {
    return of(PeerUse.READY, health.contact()) == Fitness.FIT
        && !isSick(health)
        && health.metadata() != PeerHealth.Metadata.BEHIND;
  }

  private static boolean isSick(PeerHealth health) {
    return !health.disk().works() || health.metadata() == PeerHealth.Metadata.FAILED;
  }

  private static Fitness whileSick(PeerUse use) {
    return switch (use) {
      case CALL, APPLY -> Fitness.FIT;
      case READ, LEAD -> Fitness.LAST_RESORT;
      case REPLICATE, WORK, HOLD, TAKE, COORDINATE, JOIN, READY -> Fitness.UNFIT;
    };
  }

  private static Fitness of(PeerUse use, PeerHealth.Contact contact) {
    return switch (contact) {
      case HEARD, EARLY -> Fitness.FIT;
      case ONE_WAY ->
          switch (use) {
            case CALL, REPLICATE, APPLY, COORDINATE, JOIN, READY -> Fitness.FIT;
            case READ, LEAD -> Fitness.LAST_RESORT;
            case WORK, HOLD, TAKE -> Fitness.UNFIT;
          };
      case REJECTED -> use == PeerUse.READY || use == PeerUse.JOIN ? Fitness.UNFIT : Fitness.FIT;
      case CUT_OFF -> use == PeerUse.READY ? Fitness.UNFIT : Fitness.FIT;
      case SILENT -> Fitness.UNFIT;
    };
  }

  private static Fitness of(PeerUse use, PeerHealth.Disk disk) {
    return switch (disk) {
      case OK, STALLED, FAILED -> Fitness.FIT; // see whileSick
      case LOW -> use == PeerUse.TAKE ? Fitness.LAST_RESORT : Fitness.FIT;
      case FULL ->
          switch (use) {
            case CALL, READ, REPLICATE, WORK, HOLD, APPLY, COORDINATE, JOIN, READY -> Fitness.FIT;
            case LEAD -> Fitness.LAST_RESORT;
            case TAKE -> Fitness.UNFIT;
          };
    };
  }

  private static Fitness of(PeerUse use, PeerHealth.Metadata metadata) {
    return switch (metadata) {
      case CURRENT, FAILED -> Fitness.FIT; // see whileSick
      case NO_LEADER -> use == PeerUse.COORDINATE ? Fitness.UNFIT : Fitness.FIT;
      case BEHIND ->
          switch (use) {
            case CALL, REPLICATE -> Fitness.FIT;
            case READ, LEAD -> Fitness.LAST_RESORT;
            case WORK, HOLD, TAKE, APPLY, COORDINATE, JOIN, READY -> Fitness.UNFIT;
          };
    };
  }

  private static Fitness of(PeerUse use, PeerHealth.Mode mode) {
    return switch (mode) {
      case NORMAL, COLD -> Fitness.FIT;
      case RECOVERY ->
          switch (use) {
            case CALL, REPLICATE, WORK, APPLY, COORDINATE, JOIN, READY -> Fitness.FIT;
            case READ, LEAD -> Fitness.LAST_RESORT;
            case HOLD, TAKE -> Fitness.UNFIT;
          };
    };
  }

  private static Fitness worse(Fitness one, Fitness other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
