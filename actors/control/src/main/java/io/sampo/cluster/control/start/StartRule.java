package io.sampo.cluster.control.start;

/**
 * A result of {@link StartRules}. Each is a row of the table in the manual's page on starting a
 * peer, except for {@link #WAIT}.
 */
public enum StartRule {
  FOUND(Action.FOUND),
  RESUME(Action.RESUME),
  /** The peer ignores {@code --reinit}, because its cluster has a majority. */
  NEEDLESS_REINIT(Action.RESUME),
  /** The peer ignores {@code --bootstrap}, which names no member of its cluster. */
  IGNORED_BOOTSTRAP(Action.RESUME),
  /** A copy that has run standalone becomes a cluster of its own. */
  STAY_DETACHED(Action.STAY_DETACHED),
  STAY_REMOVED(Action.STAY_REMOVED),
  DETACH(Action.DETACH),
  REINIT(Action.REINIT),
  JOIN(Action.JOIN),
  FOLLOW(Action.FOLLOW),
  REFILL(Action.REFILL),
  /** The majority has committed other Raft entries than this peer has applied. */
  FORKED(Action.REJOIN),
  WAIT(Action.WAIT),
  NO_METADATA(Action.REFUSE),
  /** A member was started standalone while its cluster runs. */
  CLUSTER_DISABLED(Action.REFUSE),
  TWIN(Action.REFUSE),
  /** With {@code --reinit} and a new URI, the peer may be a copy, or a member that has moved. */
  AMBIGUOUS_REINIT(Action.REFUSE),
  /** Another survivor should run {@code --reinit} instead. */
  NEWER_SURVIVOR(Action.REFUSE),
  NEWER_THAN_BOOTSTRAP(Action.REFUSE),
  NEWER_THAN_RIVAL(Action.REFUSE),
  /** A standalone node with data was given the {@code --bootstrap} of a cluster. */
  DATA_AND_BOOTSTRAP(Action.REFUSE),
  /** The bootstrap peer does not answer, or its cluster has no leader. */
  NO_CLUSTER(Action.REFUSE);

  /** What the peer does. */
  public enum Action {
    /** It becomes the only member of a new cluster. */
    FOUND,
    /** It goes on as the member that it was, with the saved membership if it is clustered. */
    RESUME,
    /** It goes on as the only member, and drops its saved membership. */
    STAY_DETACHED,
    /** It runs without Raft and rejects requests. */
    STAY_REMOVED,
    /** It saves its membership, and goes on as the only member of a successor. */
    DETACH,
    /** It goes on as the only member of a successor. */
    REINIT,
    /** It becomes a new member of the bootstrap peer's cluster. */
    JOIN,
    /** It becomes a new member of the rival cluster. */
    FOLLOW,
    /** It becomes a new member of the cluster that {@link Refill} finds. */
    REFILL,
    /** It becomes a new member of its own cluster. */
    REJOIN,
    /** It asks the other peers again. */
    WAIT,
    /** It exits, and changes nothing. */
    REFUSE
  }

  private final Action action;

  StartRule(Action action) {
    this.action = action;
  }

  public Action action() {
    return action;
  }
}
