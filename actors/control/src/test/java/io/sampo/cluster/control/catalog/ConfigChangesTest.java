package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.CollectionDiff;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigChangesTest {
  @Test
  void aChangeOfAnUnknownVectorListsTheExistingOnes() {
    var vectors = Map.of("image", new CollectionDiff.VectorDiff(null, null, true, null));
    var diff = new CollectionDiff(vectors, null, null, null, null, null, null, null, null);

    var config = MetadataFixtures.collection("c", null).config();
    assertThatThrownBy(() -> ConfigChanges.merge(config, diff))
        .isInstanceOfSatisfying(
            RejectedException.class,
            rejected ->
                assertThat(rejected.rejection().text())
                    .endsWith("name error: image (existing vectors: the unnamed vector)"));
  }
}
