package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The API keys that peers use to authenticate each other by challenge and response. A response
 * holds one HMAC per key, and is valid if any of them matches. During key rotation, two peers
 * therefore need only one key in common.
 *
 * @param keys the values of {@code service.api_key} and {@code service.alt_api_key}, if set
 */
public record PeerApiKeys(List<String> keys) {
  private static final int MAX_KEYS = 2;
  private static final int MAC_BYTES = 32;
  private static final String ALGORITHM = "HmacSHA256";

  public static final PeerApiKeys NONE = new PeerApiKeys(List.of());
  public static final int NONCE_BYTES = 32;
  public static final int PROOF_BYTES = MAX_KEYS * MAC_BYTES;

  /**
   * The sender's role in a handshake. The HMAC includes the role to prevent reflection attacks, so
   * the constant names are part of the wire format.
   */
  public enum Purpose {
    CONNECT,
    ACCEPT,
    CONTROL
  }

  public PeerApiKeys {
    keys = keys.stream().filter(key -> !key.isEmpty()).toList();
    if (keys.size() > MAX_KEYS) {
      throw new IllegalArgumentException("more than " + MAX_KEYS + " keys");
    }
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /** Returns random bytes for an authentication challenge. */
  public static byte[] nonce() {
    var nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    return nonce;
  }

  /**
   * Returns two HMACs of the challenge, one per API key. If only one key is configured, it is used
   * for both. At least one key must be configured.
   */
  public byte[] prove(Purpose purpose, byte[] challenge) {
    var proof = ByteBuffer.allocate(PROOF_BYTES);
    for (int i = 0; i < MAX_KEYS; i++) {
      proof.put(mac(keys.get(i % keys.size()), purpose, challenge));
    }
    return proof.array();
  }

  /** Returns whether the proof was made with one of these keys, for this purpose and challenge. */
  public boolean verify(Purpose purpose, byte[] challenge, byte[] proof) {
    if (proof.length != PROOF_BYTES) {
      return false;
    }
    boolean valid = false;
    for (var key : keys) {
      var expected = mac(key, purpose, challenge);
      for (int from = 0; from < PROOF_BYTES; from += MAC_BYTES) {
        valid |= MessageDigest.isEqual(expected, Arrays.copyOfRange(proof, from, from + MAC_BYTES));
      }
    }
    return valid;
  }

  /**
   * Computes the HMAC of a challenge. The same key also signs JWTs, so the signed data includes a
   * zero byte, which no JWT contains. The result therefore cannot be misused as a JWT signature.
   */
  private static byte[] mac(String key, Purpose purpose, byte[] challenge) {
    try {
      var mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key.getBytes(UTF_8), ALGORITHM));
      mac.update(("sampo peer " + purpose + "\0").getBytes(UTF_8));
      return mac.doFinal(challenge);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
  }

  @Override
  public String toString() {
    return keys.size() + " keys";
  }
}
