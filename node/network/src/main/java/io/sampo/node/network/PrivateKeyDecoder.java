package io.sampo.node.network;

import com.hierynomus.asn1.ASN1InputStream;
import com.hierynomus.asn1.ASN1OutputStream;
import com.hierynomus.asn1.encodingrules.der.DERDecoder;
import com.hierynomus.asn1.encodingrules.der.DEREncoder;
import com.hierynomus.asn1.types.ASN1Object;
import com.hierynomus.asn1.types.constructed.ASN1Sequence;
import com.hierynomus.asn1.types.constructed.ASN1TaggedObject;
import com.hierynomus.asn1.types.primitive.ASN1Integer;
import com.hierynomus.asn1.types.primitive.ASN1Null;
import com.hierynomus.asn1.types.primitive.ASN1ObjectIdentifier;
import com.hierynomus.asn1.types.string.ASN1OctetString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Objects;

/**
 * Decodes private keys from DER. The JDK reads only PKCS#8 (RFC 5208), so the older formats are
 * wrapped in it first.
 *
 * <p>It uses Pekko's ASN.1 library, because Bouncy Castle would slow down startup. Pekko reads the
 * manifest of every jar, which would make the JVM verify Bouncy Castle's signed jars.
 */
final class PrivateKeyDecoder {
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");
  private static final String RSA_OID = "1.2.840.113549.1.1.1";
  private static final String EC_OID = "1.2.840.10045.2.1";

  private PrivateKeyDecoder() {}

  static PrivateKey pkcs8(byte[] der) throws GeneralSecurityException {
    for (var algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (InvalidKeySpecException _) {
        // The key is damaged or uses another algorithm.
      }
    }
    throw new GeneralSecurityException("the private key is damaged, or not one of " + ALGORITHMS);
  }

  /** Decodes an RSA private key in PKCS#1 format (RFC 8017 A.1.2). */
  static PrivateKey pkcs1(byte[] der) throws GeneralSecurityException, IOException {
    return wrap(RSA_OID, new ASN1Null(), der);
  }

  /** Decodes an elliptic-curve private key in SEC 1 format (RFC 5915). */
  static PrivateKey sec1(byte[] der) throws GeneralSecurityException {
    var decoder =
        new DERDecoder() {
          // Validate each ASN.1 length, because the library allocates that many bytes without
          // checking.
          @Override
          public int readLength(InputStream in) {
            return Objects.checkIndex(super.readLength(in), der.length);
          }
        };
    try (var in = new ASN1InputStream(decoder, der)) {
      for (ASN1Object<?> field : in.<ASN1Sequence>readObject()) {
        if (field instanceof ASN1TaggedObject curve && curve.getTagNo() == 0) {
          return wrap(EC_OID, curve.getObject(), der);
        }
      }
    } catch (IOException | RuntimeException e) {
      throw new GeneralSecurityException("the private key is damaged", e);
    }
    throw new GeneralSecurityException("the private key does not name its curve");
  }

  private static PrivateKey wrap(String algorithmOid, ASN1Object<?> parameters, byte[] key)
      throws GeneralSecurityException, IOException {
    var algorithm = new ASN1Sequence(List.of(new ASN1ObjectIdentifier(algorithmOid), parameters));
    var pkcs8 = new ByteArrayOutputStream();
    try (var out = new ASN1OutputStream(new DEREncoder(), pkcs8)) {
      out.writeObject(
          new ASN1Sequence(List.of(new ASN1Integer(0), algorithm, new ASN1OctetString(key))));
    }
    return pkcs8(pkcs8.toByteArray());
  }
}
