package io.sampo.node.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenReplicaLimitTest {
  @ParameterizedTest
  @CsvSource({
    "512, 1048576, 65530, 1024",
    "8192, 1048576, 65530, 4095",
    "8192, 4096, 65530, 256",
    "16, 256, 65530, 64"
  })
  void followsTheScarcestResource(long heapMb, long files, long mappings, int limit) {
    assertThat(OpenReplicaLimit.of(heapMb << 20, files, mappings)).isEqualTo(limit);
  }
}
