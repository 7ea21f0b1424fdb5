package io.sampo.cluster.wire;

import io.sampo.cluster.wire.PeerApiKeys.Purpose;
import io.sampo.cluster.wire.PeerAuthenticationPolicy.Outcome;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/// Mutual authentication at one end of one connection. Only the connection's thread may call it.
///
/// | frame | from | body |
/// |---|---|---|
/// | greeting | initiator | its address |
/// | echo | acceptor | whether it requires the API key, and its nonce; empty without a key |
/// | proof | initiator | its nonce, and its proof over both nonces |
/// | proof | acceptor | its proof over both nonces; empty if the initiator's was wrong |
///
/// A peer without a key ignores the body of an echo frame and sends only empty ones, so it gets no
/// proof. {@link IdentityCheck} has the frames that follow.
final class Handshake {
  private static final byte[] NOTHING = new byte[0];
  private static final String HINT =
      "All peers need the same service.api_key or service.alt_api_key";

  private final PeerAuthenticationPolicy auth;
  private final boolean initiates;
  private final Predicate<PeerAddress> isReported;
  private final byte[] ownNonce;
  private byte[] nonces = NOTHING;
  private Stage stage = Stage.BEGUN;
  private boolean otherEnforces;

  private enum Stage {
    BEGUN,
    AWAITING_PROOF,
    AUTHENTICATED,
    UNAUTHENTICATED
  }

  /**
   * Creates one end.
   *
   * @param isReported tests whether a rejection of that peer shows as a {@link ConnectFailure}, and
   *     so needs no warning
   */
  Handshake(PeerAuthenticationPolicy auth, boolean initiates, Predicate<PeerAddress> isReported) {
    this.isReported = isReported;
    this.auth = auth;
    this.initiates = initiates;
    this.ownNonce = auth.keys().isEmpty() ? NOTHING : PeerApiKeys.nonce();
  }

  /**
   * Returns true if messages from the other end are accepted. For an unauthenticated connection,
   * this becomes false once this peer starts to require the API key.
   */
  boolean trustsOther() {
    return stage == Stage.AUTHENTICATED || !auth.isEnforced();
  }

  /** Returns true if the other end has proved that it knows the API key. */
  boolean isAuthenticated() {
    return stage == Stage.AUTHENTICATED;
  }

  /** Returns true once the end that has opened the connection may go on to its Hello. */
  boolean isPassed() {
    return stage == Stage.AUTHENTICATED || (stage == Stage.UNAUTHENTICATED && !isRejected());
  }

  /**
   * Returns true if authentication has failed and at least one of the two peers requires
   * authentication.
   */
  boolean isRejected() {
    return stage == Stage.UNAUTHENTICATED && (otherEnforces || auth.isEnforced());
  }

  /** Returns the reply to a connection's first frame, with a nonce if this peer has an API key. */
  Frame challenge() {
    if (auth.keys().isEmpty() || stage != Stage.BEGUN) {
      return Frame.echo();
    }
    stage = Stage.AWAITING_PROOF;
    return Frame.echo(concat(new byte[] {(byte) (auth.isEnforced() ? 1 : 0)}, ownNonce));
  }

  /**
   * Handles the authentication challenge from the accepting peer. Returns the frame that proves
   * knowledge of the API key, or empty if no proof is to be sent.
   */
  Optional<Frame> onEcho(byte[] body, PeerAddress other) {
    if (!initiates || stage != Stage.BEGUN) {
      return Optional.empty();
    }
    boolean challenged = body.length == 1 + PeerApiKeys.NONCE_BYTES;
    otherEnforces = challenged && body[0] != 0;
    if (challenged && !auth.keys().isEmpty()) {
      stage = Stage.AWAITING_PROOF;
      nonces = concat(Arrays.copyOfRange(body, 1, body.length), ownNonce);
      return Optional.of(Frame.proof(concat(ownNonce, auth.keys().prove(Purpose.CONNECT, nonces))));
    }
    stage = Stage.UNAUTHENTICATED;
    if (otherEnforces) {
      warn(other, "demands an API key, and this peer has none");
    } else if (auth.isEnabled()) {
      warn(other, "has no API key");
    }
    return Optional.empty();
  }

  /**
   * Verifies the other peer's proof that it knows the API key, and returns the reply frame, if any.
   * Only one attempt is allowed per connection.
   */
  Optional<Frame> onProof(byte[] body, PeerAddress other) {
    if (stage != Stage.AWAITING_PROOF) {
      throw new IllegalArgumentException("a proof without a challenge");
    }
    boolean valid = initiates ? auth.keys().verify(Purpose.ACCEPT, nonces, body) : accepts(body);
    stage = valid ? Stage.AUTHENTICATED : Stage.UNAUTHENTICATED;
    if (!valid) {
      warn(other, "has a different API key");
    }
    return initiates
        ? Optional.empty()
        : Optional.of(Frame.proof(valid ? auth.keys().prove(Purpose.ACCEPT, nonces) : NOTHING));
  }

  /** Rejects the connection because the other end sent a message without authenticating. */
  void onUntrustedMessage(PeerAddress other) {
    stage = Stage.UNAUTHENTICATED;
    warn(other, "has not authenticated with the API key");
  }

  private boolean accepts(byte[] body) {
    if (body.length != PeerApiKeys.NONCE_BYTES + PeerApiKeys.PROOF_BYTES) {
      return false;
    }
    nonces = concat(ownNonce, Arrays.copyOf(body, PeerApiKeys.NONCE_BYTES));
    var proof = Arrays.copyOfRange(body, PeerApiKeys.NONCE_BYTES, body.length);
    return auth.keys().verify(Purpose.CONNECT, nonces, proof);
  }

  /** Reports the result on an outgoing connection that has reached this member. */
  void report(long member) {
    if (!auth.keys().isEmpty()) {
      var authenticated = otherEnforces ? Outcome.ENFORCING : Outcome.AUTHENTICATED;
      auth.connected(
          member, stage == Stage.AUTHENTICATED ? authenticated : Outcome.UNAUTHENTICATED);
    }
  }

  private void warn(PeerAddress other, String what) {
    if (isRejected() && isReported.test(other)) {
      return;
    }
    var result =
        isRejected()
            ? "The connection is closed"
            : "The peer ports stay open until all peers authenticate";
    auth.warn("Peer %s %s. %s. %s".formatted(other, what, result, HINT));
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
