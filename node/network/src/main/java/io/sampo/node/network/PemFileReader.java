package io.sampo.node.network;

import io.sampo.storage.payload.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.pki.pem.PEMDecoder;
import org.apache.pekko.pki.pem.PEMDecoder.DERData;
import org.apache.pekko.pki.pem.PEMLoadingException;

/**
 * Reads certificates and private keys from PEM files (RFC 7468). Text outside of blocks, blocks of
 * other types and encrypted blocks are skipped.
 */
public final class PemFileReader {
  /**
   * Matches one unencrypted PEM block. Encrypted blocks do not match, because their header lines
   * contain colons.
   */
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----[^-:]*-----END \\1-----");

  /** Arbitrary bytes that are signed to check that two keys form a pair. */
  private static final byte[] PROBE = "sampo".getBytes(StandardCharsets.US_ASCII);

  private PemFileReader() {}

  private static List<DERData> blocks(Path file) throws IOException {
    var text = new String(Utf8.of(Files.readAllBytes(file)), StandardCharsets.ISO_8859_1);
    var blocks = new ArrayList<DERData>();
    try {
      for (var block = BLOCK.matcher(text); block.find(); ) {
        blocks.add(PEMDecoder.decode(block.group()));
      }
    } catch (PEMLoadingException e) {
      throw new IOException(file + " is not a valid PEM file", e);
    }
    return blocks;
  }

  /**
   * Returns all certificates of a file, in order.
   *
   * @throws CertificateException if there is none, or one is corrupt
   */
  public static List<X509Certificate> certificates(Path file)
      throws IOException, CertificateException {
    var factory = CertificateFactory.getInstance("X.509");
    var certificates = new ArrayList<X509Certificate>();
    for (var block : blocks(file)) {
      if (block.label().equals("CERTIFICATE") || block.label().equals("X509 CERTIFICATE")) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
      }
    }
    if (certificates.isEmpty()) {
      throw new CertificateException("no certificate in " + file);
    }
    return certificates;
  }

  /**
   * Returns the first private key of a file, in PKCS#8, PKCS#1 (RSA) or SEC 1 (EC) format.
   *
   * @throws GeneralSecurityException if there is no unencrypted key
   */
  public static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
    for (var block : blocks(file)) {
      switch (block.label()) {
        case "PRIVATE KEY" -> {
          return PrivateKeyDecoder.pkcs8(block.bytes());
        }
        case "RSA PRIVATE KEY" -> {
          return PrivateKeyDecoder.pkcs1(block.bytes());
        }
        case "EC PRIVATE KEY" -> {
          return PrivateKeyDecoder.sec1(block.bytes());
        }
        default -> {}
      }
    }
    throw new GeneralSecurityException("no private key without a password in " + file);
  }

  /** Returns true if the private key and the public key form a pair. */
  public static boolean arePair(PrivateKey key, PublicKey to) throws GeneralSecurityException {
    if (!key.getAlgorithm().equals(to.getAlgorithm())) {
      return false;
    }
    var signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update(PROBE);
    var signed = signature.sign();
    signature.initVerify(to);
    signature.update(PROBE);
    return signature.verify(signed);
  }
}
