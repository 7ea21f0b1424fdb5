package io.sampo.node.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.grpc.WarmupRequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates a collection on a scratch node, and overwrites a few made-up points in it over REST and
 * gRPC. Their dead rows make the node vacuum now and then.
 */
public final class UpsertClient implements Closeable {
  private static final String COLLECTION = "rehearsal";
  private static final int DIMENSIONS = 256;
  private static final int POINTS = 64;

  /** One REST request in this many has as many points. The others have one. */
  private static final int BATCH = 8;

  private final List<byte[]> restBodies = new ArrayList<>();
  private final List<byte[]> grpcMessages = new ArrayList<>();
  private final LoopbackRestClient rest;
  private final LoopbackGrpcClient grpc;
  private int restUpserts;
  private int grpcUpserts;

  public UpsertClient(Warmup.Servers servers) throws IOException {
    var random = new SplittableRandom(1);
    var points = new ArrayList<String>();
    for (int id = 0; id < POINTS; id++) {
      var vector = new float[DIMENSIONS];
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] = (float) random.nextGaussian(0, 0.05);
      }
      points.add(
          "{\"id\": %d, \"vector\": %s, \"payload\": {\"number\": %1$d, \"text\": \"point %1$d\"}}"
              .formatted(id, Arrays.toString(vector)));
      grpcMessages.add(WarmupRequestEncoder.upsert(COLLECTION, id, vector));
    }
    for (int id = 0; id < POINTS; id++) {
      restBodies.add(
          IntStream.range(id, id + (id % BATCH == 0 ? BATCH : 1))
              .mapToObj(points::get)
              .collect(Collectors.joining(", ", "{\"points\": [", "]}"))
              .getBytes(UTF_8));
    }
    var path = "/collections/" + COLLECTION;
    LoopbackRestClient.of(servers, "PUT", path)
        .send(
            "{\"vectors\": {\"size\": %d, \"distance\": \"Cosine\"}}"
                .formatted(DIMENSIONS)
                .getBytes(UTF_8));
    rest = LoopbackRestClient.of(servers, "PUT", path + "/points?wait=true");
    grpc = new LoopbackGrpcClient(servers.grpcPort(), servers.apiKey());
  }

  /** Sends one upsert, and waits for its response. */
  public void upsert(double grpcShare) throws IOException {
    if (grpcUpserts >= grpcShare * (grpcUpserts + restUpserts)) {
      rest.send(restBodies.get(restUpserts++ % POINTS));
    } else {
      grpc.call("/qdrant.Points/Upsert", grpcMessages.get(grpcUpserts++ % POINTS));
    }
  }

  @Override
  public void close() throws IOException {
    grpc.close();
  }
}
