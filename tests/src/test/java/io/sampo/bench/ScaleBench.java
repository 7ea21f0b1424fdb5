package io.sampo.bench;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.VectorsFactory.vectors;

import com.google.common.primitives.Floats;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.OptimizersConfigDiff;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.sampo.contract.SampoProcess;
import io.sampo.truth.DataSet;
import io.sampo.truth.Float16Matrix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Measures how search cost scales from a tenth of a data set to all of it. Then loads a million
 * vectors with a 1 GB heap and measures searches during indexing.
 */
final class ScaleBench {
  private static final int TENTH = 10;
  private static final int MILLION = 1_000_000;
  private static final int DIMENSION = 128;
  private static final double VECTOR_BYTES = (double) MILLION * DIMENSION * Float.BYTES;
  private static final int BATCH = 1_000;

  /**
   * Indexing threshold, low enough that nearly all points of the small collection are indexed too.
   */
  private static final int INDEXED_KILOBYTES = 1_000;

  private static final int QUERIES = 1_000;
  private static final int LIMIT = 10;
  private static final int WARM_UP = 30_000;
  private static final int ROUNDS = 4;
  private static final int[] WIDTHS = {10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448};

  private final QdrantClient client;
  private final ServerCpu cpu;

  private ScaleBench(QdrantClient client, ServerCpu cpu) {
    this.client = client;
    this.cpu = cpu;
  }

  /** A point set: generators of stored vectors and of query vectors, by index. */
  private record Points(
      String name, int count, IntFunction<float[]> vectors, IntFunction<float[]> queries) {}

  static void run(DataSet data, Path folder) throws IOException {
    try (var server = SampoProcess.start(folder, Map.of("SAMPO_JAVA_OPTS", "-Xmx1g"));
        var client =
            new QdrantClient(
                QdrantGrpcClient.newBuilder("127.0.0.1", server.grpcPort(), false).build())) {
      new ScaleBench(client, ServerCpu.of(server.pid()))
          .run(data.vectors(), data.queries(), folder);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private void run(Float16Matrix rows, Float16Matrix queries, Path folder)
      throws IOException, ExecutionException, InterruptedException {
    var few =
        new Points("tenth", rows.rows() / TENTH, number -> rows.row(number * TENTH), queries::row);
    var all = new Points("all", rows.rows(), rows::row, queries::row);
    var million =
        new Points("million", MILLION, n -> between(rows, n), n -> between(rows, -1L - n));
    for (var points : List.of(few, all)) {
      store(points);
      awaitIndexed(points);
    }
    var idle = new Latencies();
    for (int i = 0; i < WARM_UP; i++) {
      search(few, i % QUERIES, 100, false, idle);
      search(all, i % QUERIES, 100, false, idle);
    }
    System.out.println("CPU-ms of a search among a tenth and among all, and times the tenth");
    print(curve(few), curve(all));

    var busy = new Latencies();
    var done = new AtomicBoolean();
    var searcher = Thread.ofPlatform().start(() -> searchUntil(few, done, busy));
    store(million);
    awaitIndexed(million);
    done.set(true);
    Waits.join(searcher);
    System.out.println("searches while nothing else goes on:    " + idle.summary());
    System.out.println("while a million are stored and indexed: " + busy.summary());
    System.out.printf(
        "a million take %.2f x vectors beside their graph (limit 1.2), and that %.2f x%n",
        taken(folder, name -> !name.startsWith("graph")) / VECTOR_BYTES,
        taken(folder, name -> name.startsWith("graph")) / VECTOR_BYTES);
  }

  private static void print(RecallCurve few, RecallCurve all) {
    for (var recall : RecallCurve.RECALLS) {
      System.out.printf(
          "  recall %.2f  %6.3f  %6.3f  %.2f (limit 1.6)%n",
          recall,
          few.millisAt(recall),
          all.millisAt(recall),
          all.millisAt(recall) / few.millisAt(recall));
    }
  }

  /**
   * Returns the total size of the large collection's matching files. All of its data is in
   * memory-mapped files.
   */
  private static double taken(Path folder, Predicate<String> names) throws IOException {
    try (var files = Files.walk(folder)) {
      double bytes = 0;
      for (var file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
        bytes +=
            file.toString().contains("/collections/million/")
                    && names.test(file.getFileName().toString())
                ? Files.size(file)
                : 0;
      }
      return bytes;
    }
  }

  /** Returns a vector between two random vectors of the data set, seeded by {@code number}. */
  private static float[] between(Float16Matrix rows, long number) {
    var random = new SplittableRandom(number);
    var one = rows.row(random.nextInt(rows.rows()));
    var other = rows.row(random.nextInt(rows.rows()));
    float share = (float) (0.5 * random.nextDouble());
    var vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (1 - share) * one[i] + share * other[i];
    }
    return vector;
  }

  private void store(Points points) throws ExecutionException, InterruptedException {
    int dimension = points.vectors.apply(0).length;
    var vectors = VectorParams.newBuilder().setSize(dimension).setDistance(Distance.Cosine);
    client
        .createCollectionAsync(
            CreateCollection.newBuilder()
                .setCollectionName(points.name)
                .setVectorsConfig(VectorsConfig.newBuilder().setParams(vectors))
                .setOptimizersConfig(
                    OptimizersConfigDiff.newBuilder().setIndexingThreshold(INDEXED_KILOBYTES))
                .build())
        .get();
    var before = cpu.total();
    for (int from = 0; from < points.count; from += BATCH) {
      var upsert = UpsertPoints.newBuilder().setCollectionName(points.name).setWait(true);
      for (int point = from; point < Math.min(points.count, from + BATCH); point++) {
        upsert.addPoints(
            PointStruct.newBuilder()
                .setId(id(point))
                .setVectors(vectors(points.vectors.apply(point))));
      }
      client.upsertAsync(upsert.build()).get();
    }
    System.out.printf("%,d points stored: %.1f CPU-s%n", points.count, cpu.secondsSince(before));
  }

  private void awaitIndexed(Points points) throws ExecutionException, InterruptedException {
    var before = cpu.total();
    long start = System.nanoTime();
    while (client.getCollectionInfoAsync(points.name).get().getStatus() != CollectionStatus.Green) {
      Waits.sleep(Duration.ofSeconds(1));
    }
    var info = client.getCollectionInfoAsync(points.name).get();
    System.out.printf(
        "%,d are indexed after %.1f CPU-s more, %.0f s, in %d segments%n",
        info.getIndexedVectorsCount(),
        cpu.secondsSince(before),
        (System.nanoTime() - start) / 1e9,
        info.getSegmentsCount());
  }

  private RecallCurve curve(Points points) throws ExecutionException, InterruptedException {
    var truth = new int[QUERIES][];
    for (int i = 0; i < QUERIES; i++) {
      truth[i] = search(points, i, 1, true, new Latencies());
    }
    var curve = new ArrayList<RecallCurve.Point>();
    for (var width : WIDTHS) {
      var found = new int[QUERIES][];
      double best = Double.MAX_VALUE;
      for (int round = 0; round < ROUNDS; round++) {
        var before = cpu.total();
        for (int i = 0; i < QUERIES; i++) {
          found[i] = search(points, i, width, false, new Latencies());
        }
        best = Math.min(best, cpu.secondsSince(before) * 1_000 / QUERIES);
      }
      curve.add(new RecallCurve.Point(width, RecallCurve.recall(found, truth), best));
    }
    return new RecallCurve(0, curve);
  }

  private void searchUntil(Points points, AtomicBoolean done, Latencies latencies) {
    try {
      for (int i = 0; !done.get(); i++) {
        search(points, i % QUERIES, 100, false, latencies);
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private int[] search(Points points, int query, int ef, boolean isExact, Latencies latencies)
      throws ExecutionException, InterruptedException {
    var request =
        SearchPoints.newBuilder()
            .setCollectionName(points.name)
            .setLimit(LIMIT)
            .setParams(SearchParams.newBuilder().setHnswEf(ef).setExact(isExact))
            .addAllVector(Floats.asList(points.queries.apply(query)))
            .build();
    long start = System.nanoTime();
    var hits = client.searchAsync(request).get();
    latencies.add(System.nanoTime() - start);
    return hits.stream().map(ScoredPoint::getId).mapToInt(found -> (int) found.getNum()).toArray();
  }
}
