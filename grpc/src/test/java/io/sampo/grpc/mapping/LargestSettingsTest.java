package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.proto.Collections;
import io.sampo.storage.schema.HnswConfig;
import org.junit.jupiter.api.Test;

class LargestSettingsTest {
  private static final long MAX_UINT64 = -1L;

  @Test
  void theLargestUnsignedSettingIsNotNegative() {
    var hnsw = Collections.HnswConfigDiff.newBuilder().setEfConstruct(MAX_UINT64).build();
    var strict = Collections.StrictModeConfig.newBuilder().setMaxPointsCount(MAX_UINT64).build();

    assertThat(ProtoFields.read(hnsw, HnswConfig.class).efConstruct()).isEqualTo(Long.MAX_VALUE);
    assertThat(SettingsMapper.strictMode(strict).maxPointsCount()).isEqualTo(Long.MAX_VALUE);
  }
}
