package io.sampo.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadFanOutSettingsTest {
  @Test
  void theLargestFanOutFactorDoesNotOverflowTheNumberOfReplicasToRead() {
    var params =
        new CollectionParams(
            VectorsConfig.NONE,
            Map.of(),
            1,
            null,
            1,
            1,
            Integer.MAX_VALUE,
            null,
            true,
            null,
            null,
            null,
            null);

    assertThat(1 + ReadFanOutSettings.of(params).more()).isGreaterThan(1);
  }
}
