package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterStatusWriterTest {
  @Test
  void aReshardingListsAllOfItsShards() throws IOException {
    var resharding =
        new ReshardingInfo(
            new UUID(1, 1), ReshardingInfo.Direction.UP, 4, 7, null, List.of(4, 5, 6));
    var info =
        new CollectionClusterInfo(
            new PeerId(7), 4, List.of(), List.of(), List.of(), Map.of(), resharding, null);
    var text = new StringWriter();
    try (var out = new JsonFactory().createGenerator(text)) {
      JsonObjectWriter.object(out, all -> ClusterStatusWriter.collection(info, all));
    }
    assertThat(text.toString()).contains("\"shard_id\":4", "\"shard_ids\":[4,5,6]");
  }
}
