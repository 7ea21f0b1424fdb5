package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BundleCodecTest {
  private static byte[] search(int shard) {
    var random = new Random(1);
    var vector = new float[384];
    IntStream.range(0, vector.length).forEach(i -> vector[i] = random.nextFloat());
    var search =
        new ShardVectorSearchRequest(
            "",
            new VectorValue.Dense(vector),
            Filter.ALL,
            SearchParams.DEFAULT,
            null,
            5 + shard,
            new ShardShare(0.08 + shard / 1000.0, 10, 7));
    return ShardCodec.write(
        new RequestEnvelope(
            new UUID(1, 2), shard, "Query", 9_000 - shard, new ReadRequest.Search(search)),
        RequestEnvelope.class);
  }

  @Test
  void partsOfAnyLengthArriveAsTheyWere() {
    var random = new Random(2);
    for (int count = 0; count <= BundleCodec.MAX_PARTS; count++) {
      var parts = new ArrayList<byte[]>();
      while (parts.size() < count) {
        var part = new byte[random.nextInt(200)];
        Arrays.fill(part, random.nextInt(part.length + 1), part.length, (byte) random.nextInt(2));
        parts.add(part);
      }
      assertThat(BundleCodec.read(BundleCodec.write(parts))).containsExactlyElementsOf(parts);
    }
  }

  @Test
  void theVectorOfOneQueryTravelsOnce() {
    var searches = IntStream.range(0, 4).mapToObj(BundleCodecTest::search).toList();

    var bundle = BundleCodec.write(searches);

    assertThat(bundle.length).isLessThan(searches.getFirst().length + 3 * 200);
    assertThat(BundleCodec.read(bundle)).containsExactlyElementsOf(searches);
    assertThat(BundleCodec.matches(bundle)).isTrue();
    assertThat(BundleCodec.matches(searches.getFirst())).isFalse();
  }

  @Test
  void theFormatIsFixed() {
    assertThat(BundleCodec.write(List.of(new byte[] {7, 8}, new byte[] {7})))
        .containsExactly(12, 2, 0, 0, 0, 2, 1, 7, 8, 0, 0, 0, 1, 0);
  }

  @Test
  void aMalformedBundleIsRejected() {
    var bundle = BundleCodec.write(List.of(search(0), search(1)));
    var malformed = new ArrayList<byte[]>();
    IntStream.range(0, bundle.length)
        .forEach(length -> malformed.add(Arrays.copyOf(bundle, length)));
    malformed.add(new byte[] {12, -1});
    malformed.add(new byte[] {12, 1, 127, 0, 0, 0, 1}); // 2 GB
    malformed.add(new byte[] {12, 1, 0, 0, 0, 1, 0}); // repeats a part that does not exist

    assertThat(malformed)
        .allSatisfy(bytes ->
            assertThatThrownBy(() -> BundleCodec.read(bytes))
                .isInstanceOf(IllegalArgumentException.class));
  }
}
