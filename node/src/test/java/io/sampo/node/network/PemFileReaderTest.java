package io.sampo.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.network.TestCertificates.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemFileReaderTest {
  @TempDir Path folder = Path.of(".");

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("file.pem"), text);
  }

  private static Issued issued(String algorithm) {
    return TestCertificates.authority("ca").issue("peer", algorithm);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void keysAreReadInTheirNewAndTheirOldForm(String algorithm) throws Exception {
    for (int i = 0; i < 5; i++) { // repeated to cover key integers of different lengths
      var issued = issued(algorithm);
      var key = issued.keys().getPrivate();
      for (var pem : new String[] {issued.keyPem(), issued.oldKeyPem()}) {
        var read =
            PemFileReader.key(file("first a text\n" + pem.replace("\n", "\r\n") + "then one"));
        assertThat(PemFileReader.arePair(read, issued.keys().getPublic())).isTrue();
        assertThat(read.getAlgorithm()).isEqualTo(key.getAlgorithm());
      }
    }
  }

  @Test
  void blocksMayBeIndentedOrJoinedWithoutALineBreak() throws Exception {
    var issued = issued("EC");
    var file = file((issued.pem().strip() + issued.keyPem()).indent(4));

    assertThat(PemFileReader.arePair(PemFileReader.key(file), issued.keys().getPublic())).isTrue();
    assertThat(PemFileReader.certificates(file)).hasSize(1);
  }

  @Test
  void aKeyAfterALargeBlockIsRead() throws Exception {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(521);
    var keys = generator.generateKeyPair();
    var padded = TestCertificates.block("TEXT", new byte[16 << 10]);
    var pem = TestCertificates.block("PRIVATE KEY", keys.getPrivate().getEncoded());

    assertThat(PemFileReader.arePair(PemFileReader.key(file(padded + pem)), keys.getPublic()))
        .isTrue();
  }

  @Test
  void anEdwardsKeyIsReadToo() throws Exception {
    var keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    var read =
        PemFileReader.key(
            file(TestCertificates.block("PRIVATE KEY", keys.getPrivate().getEncoded())));
    assertThat(PemFileReader.arePair(read, keys.getPublic())).isTrue();
  }

  @Test
  void aKeyBehindItsCurveIsFound() throws Exception {
    var issued = issued("EC");
    var curve = TestCertificates.block("EC PARAMETERS", new byte[] {6, 1, 1});
    assertThat(
            PemFileReader.arePair(
                PemFileReader.key(file(curve + issued.oldKeyPem())), issued.keys().getPublic()))
        .isTrue();
  }

  @Test
  void otherKeysDoNotBelong() throws Exception {
    var one = issued("EC");
    assertThat(PemFileReader.arePair(one.keys().getPrivate(), issued("EC").keys().getPublic()))
        .isFalse();
    assertThat(PemFileReader.arePair(one.keys().getPrivate(), issued("RSA").keys().getPublic()))
        .isFalse();
  }

  @Test
  void aKeyWithAPasswordIsNone() throws Exception {
    var encrypted =
        issued("RSA")
            .oldKeyPem()
            .replace(
                "KEY-----\n", "KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n");
    assertNoKey(encrypted);
    assertNoKey(issued("EC").keyPem().replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
  }

  @Test
  void whatIsDamagedOrSomethingElseIsNoKey() throws Exception {
    assertNoKey("");
    assertNoKey(issued("EC").pem());
    var random = new Random(1);
    for (var label : new String[] {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"}) {
      assertNoKey(TestCertificates.block(label, new byte[0]));
      for (int i = 0; i < 50; i++) {
        var garbage = new byte[random.nextInt(200)];
        random.nextBytes(garbage);
        assertNoKey(TestCertificates.block(label, garbage));
        if (garbage.length > 2) {
          garbage[0] = 0x30;
          garbage[1] = (byte) (garbage.length - 2);
          assertNoKey(TestCertificates.block(label, garbage));
        }
      }
    }
    var hugeLength = new byte[] {0x30, (byte) 0x84, 0x7f, -1, -1, -1};
    assertNoKey(TestCertificates.block("EC PRIVATE KEY", hugeLength));
    var whole = issued("RSA").keys().getPrivate().getEncoded();
    assertNoKey(TestCertificates.block("PRIVATE KEY", Arrays.copyOf(whole, whole.length / 2)));
    assertThatThrownBy(() ->
            PemFileReader.key(file("-----BEGIN PRIVATE KEY-----\n!\n-----END PRIVATE KEY-----")))
        .isInstanceOf(IOException.class);
  }

  private void assertNoKey(String pem) throws IOException {
    var file = file(pem);
    assertThatThrownBy(() -> PemFileReader.key(file)).isInstanceOf(GeneralSecurityException.class);
  }

  @Test
  void aChainIsReadInOrder() throws Exception {
    var root = TestCertificates.authority("root");
    var middle = root.delegate("middle");
    var leaf = middle.issue("leaf", "RSA");

    var chain = PemFileReader.certificates(file("a\n" + leaf.pem() + "b\n" + middle.pem()));

    assertThat(chain)
        .extracting(certificate -> certificate.getSubjectX500Principal().getName())
        .containsExactly("CN=leaf", "CN=middle");
    chain.getFirst().verify(middle.keys().getPublic());
    chain.getLast().verify(root.keys().getPublic());
  }

  @Test
  void aFileWithoutACertificateIsAFailure() throws Exception {
    var file = file(issued("EC").keyPem());
    assertThatThrownBy(() -> PemFileReader.certificates(file))
        .isInstanceOf(GeneralSecurityException.class);
    var damaged = file(TestCertificates.block("CERTIFICATE", new byte[] {1, 2, 3}));
    assertThatThrownBy(() -> PemFileReader.certificates(damaged))
        .isInstanceOf(GeneralSecurityException.class);
  }
}
