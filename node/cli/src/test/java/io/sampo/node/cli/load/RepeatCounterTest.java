package io.sampo.node.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.storage.model.PointId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepeatCounterTest {
  private final List<String> warnings = new ArrayList<>();
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 1000, 5000, 10_000})
  void countsLikeASetOfIdsAndShardKeys(int runIds) {
    var random = new SplittableRandom(runIds);
    var keys = List.<JsonNode>of(NullNode.getInstance(), IntNode.valueOf(7), TextNode.valueOf("7"));
    var distinct = new HashSet<List<Object>>();
    try (var counter = new RepeatCounter(folder, runIds, warnings::add)) {
      for (int i = 0; i < 5000; i++) {
        long number = random.nextInt(-500, 500);
        PointId id = random.nextBoolean() ? PointId.num(number) : new PointId.Uuid(0, number);
        var key = keys.get(random.nextInt(keys.size()));
        counter.add(id, key);
        distinct.add(List.of(id, key));
      }
      assertThat(counter.count()).isEqualTo(5000 - distinct.size());
    }
    assertThat(warnings).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void warnsOnceIfItCannotWrite() {
    try (var counter = new RepeatCounter(folder.resolve("none"), 2, warnings::add)) {
      for (int i = 0; i < 10; i++) {
        counter.add(PointId.num(i), NullNode.getInstance());
      }
      assertThat(counter.count()).isZero();
    }
    assertThat(warnings).singleElement().asString().contains("not all counted");
  }
}
