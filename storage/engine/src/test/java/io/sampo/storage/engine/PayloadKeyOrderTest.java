package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadKeyOrderTest {
  private static final PointId ID = PointId.num(1);

  @TempDir Path folder;

  private static Payload payload(String... keys) {
    var members = new LinkedHashMap<String, @Nullable Object>();
    List.of(keys).forEach(key -> members.put(key, true));
    return Payloads.encode(members);
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
  void keepsTheOrderOfTheLastOverwriteWhicheverWriteArrivesFirst(String arrival) {
    var writes =
        List.<UpdateOperation>of(
            new UpdateOperation.Upsert(List.of(new Point(ID, Map.of(), payload("a", "b", "c")))),
            new UpdateOperation.OverwritePayload(List.of(ID), payload("c", "a", "b")),
            new UpdateOperation.SetPayload(List.of(ID), payload("d", "a"), null));
    try (var harness = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      arrival
          .chars()
          .map(digit -> digit - '0')
          .forEach(i -> harness.apply(EngineHarness.stamp(i + 1L), writes.get(i)));

      var stored = Objects.requireNonNull(harness.all().getFirst().payload());
      assertThat(PayloadEditor.names(stored)).containsExactly("c", "a", "b", "d");
    }
  }
}
