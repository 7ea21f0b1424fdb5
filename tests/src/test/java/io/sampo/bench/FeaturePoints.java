package io.sampo.bench;

import static io.qdrant.client.VectorFactory.vector;
import static io.qdrant.client.VectorsFactory.namedVectors;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.Modifier;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Collections.SparseVectorConfig;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.text.Bm25;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/**
 * The points for {@code ./dev bench features}: an evenly spread sample of a data set, each point
 * with a dense vector, a sparse vector of its gloss, and its payload. Glosses outside the sample
 * serve as sparse queries.
 */
final class FeaturePoints {
  static final String COLLECTION = "words";
  static final String SPARSE = "words";
  private static final int COUNT = 60_000;
  private static final int QUERIES = 1_000;
  private static final int TERMS = 10;
  private static final int BATCH = 500;
  private static final int MAX_SECONDS = 600;
  private static final Map<String, PayloadSchemaType> INDEXES =
      Map.of(
          "pos", PayloadSchemaType.Keyword,
          "lexname", PayloadSchemaType.Keyword,
          "tag_count", PayloadSchemaType.Integer,
          "has_example", PayloadSchemaType.Bool,
          "gloss", PayloadSchemaType.Text);

  private final DataSet data;
  private final int[] rows;
  private final Bm25 bm25 = Bm25.of(Map.of());

  /** Sparse queries of ten terms each. */
  private final List<VectorValue.Sparse> queries = new ArrayList<>();

  FeaturePoints(DataSet data) {
    this.data = data;
    int count = Math.min(COUNT, data.size());
    rows = IntStream.range(0, count).map(i -> (int) ((long) i * data.size() / count)).toArray();
    var used = IntStream.of(rows).boxed().collect(java.util.stream.Collectors.toSet());
    for (int row = 0; row < data.size() && queries.size() < QUERIES; row += 7) {
      var query = bm25.query(gloss(row));
      if (!used.contains(row) && query.indices().length == TERMS) {
        queries.add(query);
      }
    }
  }

  private String gloss(int row) {
    return data.payload(row).get("gloss").textValue();
  }

  VectorValue.Sparse sparseQuery(int i) {
    return queries.get(i % queries.size());
  }

  float[] denseQuery(int i) {
    return data.queries().row(i % data.queries().rows());
  }

  /** Returns the id of the {@code i}-th point, wrapping around. */
  int id(int i) {
    return rows[Math.floorMod(i, rows.length)];
  }

  /** Uploads the points and waits until their HNSW graph is built. */
  void load(QdrantClient client) throws ExecutionException, InterruptedException {
    client.createCollectionAsync(definition()).get();
    for (var index : INDEXES.entrySet()) {
      client
          .createPayloadIndexAsync(
              COLLECTION, index.getKey(), index.getValue(), null, true, null, null)
          .get();
    }
    for (int from = 0; from < rows.length; from += BATCH) {
      var upsert = UpsertPoints.newBuilder().setCollectionName(COLLECTION).setWait(true);
      for (int i = from; i < Math.min(rows.length, from + BATCH); i++) {
        upsert.addPoints(point(rows[i]));
      }
      client.upsertAsync(upsert.build()).get();
    }
    for (int i = 0; i < MAX_SECONDS && !isGreen(client); i++) {
      Waits.sleep(Duration.ofSeconds(1));
    }
  }

  private CreateCollection definition() {
    var dense =
        VectorParams.newBuilder().setSize(data.vectors().columns()).setDistance(Distance.Cosine);
    var sparse = SparseVectorParams.newBuilder().setModifier(Modifier.Idf).build();
    return CreateCollection.newBuilder()
        .setCollectionName(COLLECTION)
        .setVectorsConfig(VectorsConfig.newBuilder().setParams(dense))
        .setSparseVectorsConfig(SparseVectorConfig.newBuilder().putMap(SPARSE, sparse))
        .build();
  }

  private static boolean isGreen(QdrantClient client)
      throws ExecutionException, InterruptedException {
    return client.getCollectionInfoAsync(COLLECTION).get().getStatus() == CollectionStatus.Green;
  }

  private PointStruct point(int row) {
    var weights = bm25.document(gloss(row));
    var vectors =
        Map.of(
            "",
            vector(Floats.asList(data.vectors().row(row))),
            SPARSE,
            vector(Floats.asList(weights.values()), Ints.asList(weights.indices())));
    var point =
        PointStruct.newBuilder().setId(PointIdFactory.id(row)).setVectors(namedVectors(vectors));
    data.payload(row)
        .properties()
        .forEach(
            member ->
                point.putPayload(member.getKey(), GrpcProtocolClient.fromJson(member.getValue())));
    return point.build();
  }

  /** Writes the points to the files that {@code tests/bench/features.py} reads. */
  void write(Path folder) throws IOException {
    try (var vectors =
            FileChannel.open(
                folder.resolve("vectors"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var points = Files.newBufferedWriter(folder.resolve("points.jsonl"))) {
      for (int row : rows) {
        vectors.write(bytes(data.vectors().row(row)));
        var line = DataSet.JSON.createObjectNode().put("id", row);
        line.set("sparse", json(bm25.document(gloss(row))));
        line.set("payload", data.payload(row));
        points.write(line + "\n");
      }
    }
    try (var lines = Files.newBufferedWriter(folder.resolve("queries.jsonl"))) {
      for (int i = 0; i < queries.size(); i++) {
        var line = DataSet.JSON.createObjectNode().put("word", FeatureRequest.word(i));
        line.set("dense", DataSet.JSON.valueToTree(denseQuery(i)));
        line.set("sparse", json(sparseQuery(i)));
        lines.write(line + "\n");
      }
    }
  }

  private static ByteBuffer bytes(float[] vector) {
    var buffer = ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    buffer.asFloatBuffer().put(vector);
    return buffer;
  }

  private static com.fasterxml.jackson.databind.JsonNode json(VectorValue.Sparse vector) {
    var node = DataSet.JSON.createObjectNode();
    node.set("indices", DataSet.JSON.valueToTree(vector.indices()));
    node.set("values", DataSet.JSON.valueToTree(vector.values()));
    return node;
  }
}
