package io.sampo.storage.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class Sha256Test {
  @Test
  void aDrainedStreamKeepsItsChecksum() throws IOException {
    byte[] content = {1, 2, 3};
    var in = Sha256.hashing(new ByteArrayInputStream(content));

    assertThat(Sha256.rest(in)).isEqualTo(Sha256.of(content));
    assertThat(Sha256.rest(in)).isEqualTo(Sha256.of(content));
  }
}
