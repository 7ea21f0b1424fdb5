package io.sampo.node.tls;

import io.sampo.storage.payload.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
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
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates and private keys from PEM files (RFC 7468). Text outside of blocks, blocks of
 * other types and encrypted blocks are skipped.
 */
public final class PemFiles {
  private static final String BOUNDARY = "-----(BEGIN|END) [A-Z0-9 ]+-----";

  /** Any text; it is signed only to see whether two keys belong together. */
  private static final byte[] PROBE = "sampo".getBytes(StandardCharsets.US_ASCII);

  private PemFiles() {}

  private static List<PemObject> blocks(Path file) throws IOException {
    var text = new String(Utf8.of(Files.readAllBytes(file)), StandardCharsets.ISO_8859_1);
    var blocks = new ArrayList<PemObject>();
    // The reader needs each boundary on a line of its own. Files that were indented, or joined
    // without a line break between them, are common.
    try (var reader = new PemReader(new StringReader(text.replaceAll(BOUNDARY, "\n$0\n")))) {
      for (var block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
        if (block.getHeaders().isEmpty()) { // only encrypted blocks have headers
          blocks.add(block);
        }
      }
    } catch (IOException | DecoderException e) {
      throw new IOException(file + " is not a valid PEM file: " + e.getMessage(), e);
    }
    return blocks;
  }

  /**
   * All certificates of a file, in order.
   *
   * @throws CertificateException where there is none, or one that is damaged
   */
  public static List<X509Certificate> certificates(Path file)
      throws IOException, CertificateException {
    var factory = CertificateFactory.getInstance("X.509");
    var certificates = new ArrayList<X509Certificate>();
    for (var block : blocks(file)) {
      if (block.getType().equals("CERTIFICATE") || block.getType().equals("X509 CERTIFICATE")) {
        certificates.add(
            (X509Certificate)
                factory.generateCertificate(new ByteArrayInputStream(block.getContent())));
      }
    }
    if (certificates.isEmpty()) {
      throw new CertificateException("no certificate in " + file);
    }
    return certificates;
  }

  /**
   * The first private key of a file: PKCS#8, or as older tools write them, PKCS#1 for RSA and SEC 1
   * for elliptic curves.
   *
   * @throws GeneralSecurityException where there is none without a password
   */
  public static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
    for (var block : blocks(file)) {
      try {
        var key = privateKeyInfo(block);
        if (key != null) {
          return new JcaPEMKeyConverter()
              .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
              .getPrivateKey(key);
        }
      } catch (IOException | RuntimeException e) { // the ASN.1 parser throws many unchecked types
        throw new GeneralSecurityException("damaged or unsupported private key in " + file, e);
      }
    }
    throw new GeneralSecurityException("no private key without a password in " + file);
  }

  /** Converts a key to PKCS#8, the only form that the JDK reads; null for other blocks. */
  private static @Nullable PrivateKeyInfo privateKeyInfo(PemObject block) throws IOException {
    return switch (block.getType()) {
      case "PRIVATE KEY" -> PrivateKeyInfo.getInstance(block.getContent());
      case "RSA PRIVATE KEY" ->
          new PrivateKeyInfo(
              new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
              RSAPrivateKey.getInstance(block.getContent()));
      case "EC PRIVATE KEY" -> {
        var key = ECPrivateKey.getInstance(block.getContent());
        yield new PrivateKeyInfo(
            new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject()),
            key);
      }
      default -> null;
    };
  }

  /** Whether what the one signs, the other confirms. */
  public static boolean belong(PrivateKey key, PublicKey to) throws GeneralSecurityException {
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
