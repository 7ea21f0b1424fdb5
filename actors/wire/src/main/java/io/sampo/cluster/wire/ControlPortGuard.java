package io.sampo.cluster.wire;

/**
 * Applies the {@link IdentityCheck} to the control port, whose connections carry data in one
 * direction only. The initiator starts with an <em>introduction</em>: its {@link Hello}, with the
 * host that it has dialled as the address. The acceptor closes the connection unless
 *
 * <ul>
 *   <li>both are members of one cluster,
 *   <li>that host is the one that it advertises, and
 *   <li>no other run of the initiator is alive.
 * </ul>
 *
 * <p>The host stands for the member, because Pekko names its members by address, and learns the
 * addresses only from heartbeats on checked connections. Thread-safe.
 */
public final class ControlPortGuard {
  private final IdentityCheck identity;

  ControlPortGuard(IdentityCheck identity) {
    this.identity = identity;
  }

  /** Returns the introduction to a host. */
  public byte[] introduce(String host, int port) {
    var own = identity.own();
    var dialled = new PeerAddress(host, port);
    return new Hello(own.cluster(), own.member(), own.run(), dialled).toBytes();
  }

  /** Returns true if a connection may continue after this introduction. Logs a refusal. */
  public boolean admits(byte[] introduction) {
    Hello other;
    try {
      other = Hello.read(introduction);
    } catch (IllegalArgumentException _) {
      return refuse("its introduction is malformed");
    }
    var own = identity.own();
    var name = Hello.name(other.member());
    if (own.isStranger()) {
      return false;
    }
    if (other.isStranger() || !own.cluster().equals(other.cluster())) {
      return refuse(name + " is not a member of this peer's cluster");
    }
    if (!other.address().host().equals(own.address().host())) {
      return refuse("%s wants %s. Check the name service".formatted(name, other.address()));
    }
    return identity.liveRunOf(other.member()).filter(run -> !run.equals(other.run())).isEmpty()
        || refuse("another process of %s is alive".formatted(name));
  }

  /** Logs the refusal of a connection that does not start with an introduction. */
  public void refuseUnintroduced() {
    refuse("the caller has not shown that it is a member");
  }

  private boolean refuse(String reason) {
    identity.warn("Closed a connection to the control port: " + reason);
    return false;
  }
}
