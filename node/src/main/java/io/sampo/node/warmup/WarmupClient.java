package io.sampo.node.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.peer.JitWarmupDataSource;
import io.sampo.grpc.WarmupRequestEncoder;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.LenientUrlParser;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Sends a few prepared requests of one kind over and over, over both REST and gRPC. */
public final class WarmupClient implements Closeable {
  private static final int LIMIT = 10;

  /**
   * The number of searches sent concurrently over gRPC, which saves thread handoffs. The value must
   * be odd, because the client uses the parity of its call count to alternate between batches and
   * single calls.
   */
  private static final int CONCURRENT_SEARCHES = 15;

  private static final String SCRATCH_COLLECTION = "rehearsal";
  private static final int DIMENSIONS = 256;
  private static final int POINTS = 64;

  /** One REST upsert in this many has as many points. The others have one. */
  private static final int BATCH = 8;

  private final List<byte[]> restBodies = new ArrayList<>();
  private final List<byte[]> grpcMessages = new ArrayList<>();
  private final LoopbackRestClient rest;
  private final LoopbackGrpcClient grpc;
  private final String grpcPath;
  private final int concurrentCalls;
  private int restCalls;
  private int grpcCalls;

  private WarmupClient(
      Warmup.Servers servers, LoopbackRestClient rest, String grpcPath, int concurrentCalls)
      throws IOException {
    this.rest = rest;
    this.grpcPath = grpcPath;
    this.concurrentCalls = concurrentCalls;
    grpc = new LoopbackGrpcClient(servers.grpcPort(), servers.apiKey());
  }

  /**
   * Returns a client that searches for sample vectors. While most vectors are unindexed, it covers
   * only indexed data, because full scans would use up the warm-up's CPU budget.
   */
  static WarmupClient searching(
      Warmup.Servers servers, JitWarmupDataSource.Target target, List<float[]> vectors)
      throws IOException {
    var name = LenientUrlParser.encodeSegment(target.collection());
    var rest = LoopbackRestClient.of(servers, "POST", "/collections/" + name + "/points/query");
    var client = new WarmupClient(servers, rest, "/qdrant.Points/Query", CONCURRENT_SEARCHES);
    for (var vector : vectors) {
      boolean withPayload = client.restBodies.size() % 2 == 0;
      var body = JsonMappers.PLAIN.createObjectNode().putPOJO("query", vector);
      body.put("using", target.vector()).put("limit", LIMIT).put("with_payload", withPayload);
      if (!target.indexed()) {
        body.putObject("params").put("indexed_only", true).put("hnsw_ef", LIMIT);
      }
      client.restBodies.add(JsonMappers.PLAIN.writeValueAsBytes(body));
      client.grpcMessages.add(
          WarmupRequestEncoder.query(
              target.collection(), target.vector(), vector, LIMIT, withPayload, !target.indexed()));
    }
    return client;
  }

  /**
   * Creates a collection on a scratch node, and returns a client that overwrites a few made-up
   * points in it. Their dead rows make the node vacuum now and then.
   */
  public static WarmupClient upserting(Warmup.Servers servers) throws IOException {
    var path = "/collections/" + SCRATCH_COLLECTION;
    var config = "{\"vectors\": {\"size\": %d, \"distance\": \"Cosine\"}}".formatted(DIMENSIONS);
    LoopbackRestClient.of(servers, "PUT", path).send(config.getBytes(UTF_8));
    var rest = LoopbackRestClient.of(servers, "PUT", path + "/points?wait=true");
    var client = new WarmupClient(servers, rest, "/qdrant.Points/Upsert", 1);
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
      client.grpcMessages.add(WarmupRequestEncoder.upsert(SCRATCH_COLLECTION, id, vector));
    }
    for (int id = 0; id < POINTS; id++) {
      var batch = String.join(", ", points.subList(id, id + (id % BATCH == 0 ? BATCH : 1)));
      client.restBodies.add(("{\"points\": [" + batch + "]}").getBytes(UTF_8));
    }
    return client;
  }

  /** Sends the next requests and waits for their responses. Returns how many it has sent. */
  public int send(double grpcShare) throws IOException {
    if (grpcCalls > grpcShare * (grpcCalls + restCalls)) {
      rest.send(restBodies.get(restCalls++ % restBodies.size()));
      return 1;
    }
    var messages = new byte[grpcCalls % 2 == 0 ? 1 : concurrentCalls][];
    Arrays.setAll(messages, _ -> grpcMessages.get(grpcCalls++ % grpcMessages.size()));
    grpc.call(grpcPath, messages);
    return messages.length;
  }

  @Override
  public void close() throws IOException {
    grpc.close();
  }
}
