package io.sampo.contract;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.ValueFactory.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Points;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what Qdrant's Java client can do with a standby, over gRPC. */
@Tag("long")
@Timeout(300)
class StandbyContractTest {
  private static final List<Points.PointStruct> POINT =
      List.of(
          Points.PointStruct.newBuilder()
              .setId(id(1))
              .setVectors(VectorsFactory.vectors(1f, 2f))
              .putPayload("n", value(1))
              .build());

  @Test
  void servesReadsAndRejectsEveryChangeUntilItIsPromoted(@TempDir Path folder) throws Exception {
    try (var source = SampoProcess.start(folder.resolve("source"));
        var standby =
            SampoProcess.start(
                folder.resolve("standby"),
                Map.of("QDRANT__REMOTES__EAST__URLS", source.url().toString()));
        var primary = GrpcClients.official(source.grpcPort());
        var client = GrpcClients.official(standby.grpcPort())) {
      var vectors =
          Collections.VectorParams.newBuilder().setSize(2).setDistance(Collections.Distance.Dot);
      primary.createCollectionAsync("c", vectors.build()).get();
      primary.upsertAsync("c", POINT).get();
      standby.call("PUT", "/standby", "{\"remote\": \"east\"}");
      Waits.untilTrue(
          "the standby follows", () -> standby.get("/standby").text().contains("\"following\""));
      var before = client.retrieveAsync("c", List.of(id(1)), true, true, null).get();

      changes(client)
          .forEach((name, change) -> {
            var status = Status.fromThrowable(catchThrowable(() -> change.get().get()));
            assertThat(status.getCode()).as(name).isEqualTo(Status.Code.FAILED_PRECONDITION);
            assertThat(status.getDescription()).as(name).contains("is a standby of `east`");
          });

      assertThat(client.retrieveAsync("c", List.of(id(1)), true, true, null).get())
          .isEqualTo(before)
          .hasSize(1);
      standby.call("POST", "/standby/promote", "{}");
      client.deleteAsync("c", List.of(id(1))).get();
      assertThat(client.countAsync("c").get()).isZero();
    }
  }

  private static Map<String, Supplier<Future<?>>> changes(QdrantClient client) {
    var payload = Map.of("m", value(2));
    var all = Common.Filter.getDefaultInstance();
    var vector =
        Points.PointVectors.newBuilder().setId(id(1)).setVectors(VectorsFactory.vectors(3f, 4f));
    var upsert = Points.PointsUpdateOperation.PointStructList.newBuilder().addAllPoints(POINT);
    var hnsw = Collections.HnswConfigDiff.newBuilder().setM(4);
    var changes = new LinkedHashMap<String, Supplier<Future<?>>>();
    changes.put("upsert", () -> client.upsertAsync("c", POINT));
    changes.put("delete", () -> client.deleteAsync("c", List.of(id(1))));
    changes.put("delete by filter", () -> client.deleteAsync("c", all));
    changes.put("set payload", () -> client.setPayloadAsync("c", payload, id(1), true, null, null));
    changes.put(
        "overwrite payload",
        () -> client.overwritePayloadAsync("c", payload, id(1), true, null, null));
    changes.put(
        "delete payload",
        () -> client.deletePayloadAsync("c", List.of("n"), id(1), true, null, null));
    changes.put("clear payload", () -> client.clearPayloadAsync("c", id(1), true, null, null));
    changes.put("update vectors", () -> client.updateVectorsAsync("c", List.of(vector.build())));
    changes.put(
        "delete vectors", () -> client.deleteVectorsAsync("c", List.of(""), List.of(id(1))));
    changes.put(
        "batch",
        () ->
            client.batchUpdateAsync(
                "c", List.of(Points.PointsUpdateOperation.newBuilder().setUpsert(upsert).build())));
    changes.put(
        "create index",
        () ->
            client.createPayloadIndexAsync(
                "c", "n", Collections.PayloadSchemaType.Integer, null, true, null, null));
    changes.put("delete index", () -> client.deletePayloadIndexAsync("c", "n", true, null, null));
    changes.put(
        "update",
        () ->
            client.updateCollectionAsync(
                Collections.UpdateCollection.newBuilder()
                    .setCollectionName("c")
                    .setHnswConfig(hnsw)
                    .build()));
    changes.put("alias", () -> client.createAliasAsync("a", "c"));
    changes.put("delete collection", () -> client.deleteCollectionAsync("c"));
    return changes;
  }
}
