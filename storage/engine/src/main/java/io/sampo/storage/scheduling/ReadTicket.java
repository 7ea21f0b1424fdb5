package io.sampo.storage.scheduling;

import java.util.UUID;

/** Tells the {@link ReadPool} whose work a task is. All tasks of one request share a ticket. */
public final class ReadTicket {
  /** The node's own work takes turns like one more collection. */
  private static final UUID NODE = new UUID(0, 0);

  /** The ticket of the node's own reads, which are never rejected. */
  public static final ReadTicket INTERNAL = new ReadTicket(Origin.NODE, NODE, Tenant.NONE);

  /** The ticket of plain tasks, such as decoding a message. They do not queue behind digests. */
  static final ReadTicket PLAIN = new ReadTicket(Origin.NODE, NODE, new Tenant(1, 0));

  enum Origin {
    NODE,
    CLIENT,
    /** Another peer, which may have sent further parts of its request with other tickets. */
    PEER
  }

  final Origin origin;
  final UUID collection;
  final Tenant tenant;

  /** Whether a task of the request has had a thread. The pool's lock guards it. */
  boolean hasStarted;

  private ReadTicket(Origin origin, UUID collection, Tenant tenant) {
    this.origin = origin;
    this.collection = collection;
    this.tenant = tenant;
  }

  public static ReadTicket ofClient(UUID collection, Tenant tenant) {
    return new ReadTicket(Origin.CLIENT, collection, tenant);
  }

  public static ReadTicket ofPeer(UUID collection, Tenant tenant) {
    return new ReadTicket(Origin.PEER, collection, tenant);
  }

  public Tenant tenant() {
    return tenant;
  }
}
