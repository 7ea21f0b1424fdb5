package io.sampo.storage.hash;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** SHA-256 hashes. As text they are lowercase hexadecimal, as {@code sha256sum} prints them. */
public final class Sha256 {
  private static final int CHUNK = 1 << 20;

  private Sha256() {}

  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Hashes the text's UTF-8 encoding. */
  public static byte[] hash(String text) {
    return digest().digest(text.getBytes(StandardCharsets.UTF_8));
  }

  public static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }

  public static String line(String sum, String name) {
    return sum + "  " + name + '\n';
  }

  public static String of(byte[] content) {
    return HexFormat.of().formatHex(digest().digest(content));
  }

  /** Returns a stream that hashes the bytes read through it. */
  public static DigestInputStream hashing(InputStream in) {
    return new DigestInputStream(in, digest());
  }

  /** Drains the stream and returns the checksum of everything read. It can be repeated. */
  public static String rest(DigestInputStream in) throws IOException {
    var chunk = new byte[CHUNK];
    while (in.read(chunk) >= 0) {} // reading updates the digest
    try {
      return hex((MessageDigest) in.getMessageDigest().clone()); // a digest resets when it is read
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's SHA-256 can be cloned", e);
    }
  }
}
