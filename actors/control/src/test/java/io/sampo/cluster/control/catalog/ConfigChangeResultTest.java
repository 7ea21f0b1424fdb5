package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.storage.schema.CollectionDiff;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigChangeResultTest {
  @Test
  void aChangeOfAnUnknownVectorListsTheExistingOnes() {
    var vectors = Map.of("image", new CollectionDiff.VectorDiff(null, null, true, null));
    var diff = new CollectionDiff(vectors, null, null, null, null, null, null, null, null);

    assertThat(ConfigChangeResult.merge(MetadataFixtures.collection("c", null).config(), diff))
        .isInstanceOfSatisfying(
            ConfigChangeResult.Rejected.class,
            rejected ->
                assertThat(rejected.rejection().text())
                    .endsWith("name error: image (existing vectors: the unnamed vector)"));
  }
}
