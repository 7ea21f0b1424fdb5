package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterStatusWriterTest {
  @Test
  void aReshardingListsAllOfItsShards() throws IOException {
    var resharding =
        new ReshardingEntry(
            1,
            new UUID(1, 1),
            7,
            4,
            null,
            true,
            ReshardingStage.MIGRATING_POINTS,
            1,
            List.of(5, 6));
    var text = new StringWriter();
    try (var out = new JsonFactory().createGenerator(text)) {
      JsonObjectWriter.object(out, fields -> ClusterStatusWriter.resharding(resharding, fields));
    }
    assertThat(text.toString()).contains("\"shard_id\":4", "\"shard_ids\":[4,5,6]");
  }
}
