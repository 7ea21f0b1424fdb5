package io.sampo.node.warmup;

import io.sampo.cluster.peer.JitWarmupDataSource;
import io.sampo.grpc.WarmupRequestEncoder;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.LenientUrlParser;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sends warm-up searches for sample vectors over gRPC and REST. While most vectors are unindexed,
 * the searches cover only indexed data, because full scans would use up the warm-up's CPU budget.
 */
final class WarmupClient implements Closeable {
  private static final int LIMIT = 10;

  /**
   * The number of gRPC calls sent concurrently in one batch, which saves thread handoffs. The value
   * must be odd, because the client uses the parity of its call count to alternate between batches
   * and single calls.
   */
  private static final int CONCURRENT_CALLS = 15;

  private final JitWarmupDataSource.Target target;
  private final LoopbackRestClient rest;
  private final List<byte[]> restBodies = new ArrayList<>();
  private final List<byte[]> grpcMessages = new ArrayList<>();
  private final LoopbackGrpcClient grpc;
  private int restSearches;
  private int grpcSearches;

  WarmupClient(Warmup.Servers servers, JitWarmupDataSource.Target target, List<float[]> vectors)
      throws IOException {
    this.target = target;
    var name = LenientUrlParser.encodeSegment(target.collection());
    rest = LoopbackRestClient.of(servers, "POST", "/collections/" + name + "/points/query");

    for (var vector : vectors) {
      boolean withPayload = restBodies.size() % 2 == 0;
      restBodies.add(restBody(vector, withPayload));
      grpcMessages.add(
          WarmupRequestEncoder.query(
              target.collection(), target.vector(), vector, LIMIT, withPayload, !target.indexed()));
    }
    grpc = new LoopbackGrpcClient(servers.grpcPort(), servers.apiKey());
  }

  private byte[] restBody(float[] vector, boolean withPayload) throws IOException {
    var body = JsonMappers.PLAIN.createObjectNode().putPOJO("query", vector);
    body.put("using", target.vector()).put("limit", LIMIT).put("with_payload", withPayload);
    if (!target.indexed()) {
      body.putObject("params").put("indexed_only", true).put("hnsw_ef", LIMIT);
    }
    return JsonMappers.PLAIN.writeValueAsBytes(body);
  }

  /**
   * Sends a few warm-up searches and waits for the responses. Returns the number of searches sent.
   */
  int search(double grpcShare) throws IOException {
    if (grpcSearches > grpcShare * (grpcSearches + restSearches)) {
      rest.send(restBodies.get(restSearches++ % restBodies.size()));
      return 1;
    }
    var messages = new byte[grpcSearches % 2 == 0 ? 1 : CONCURRENT_CALLS][];
    Arrays.setAll(messages, _ -> grpcMessages.get(grpcSearches++ % grpcMessages.size()));
    grpc.call("/qdrant.Points/Query", messages);
    return messages.length;
  }

  @Override
  public void close() throws IOException {
    grpc.close();
  }
}
