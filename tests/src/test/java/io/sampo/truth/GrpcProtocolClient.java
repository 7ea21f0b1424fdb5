package io.sampo.truth;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.ValueFactory.list;
import static io.qdrant.client.ValueFactory.nullValue;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorFactory.vector;
import static io.qdrant.client.VectorsFactory.namedVectors;
import static io.qdrant.client.VectorsFactory.vectors;
import static io.sampo.harness.GrpcClients.done;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Floats;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.Points.Vector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The gRPC implementation, built on the official Java client. */
public final class GrpcProtocolClient implements ProtocolClient {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final QdrantClient client;

  public GrpcProtocolClient(int port) {
    client = new QdrantClient(QdrantGrpcClient.newBuilder("127.0.0.1", port, false).build());
  }

  @Override
  public String name() {
    return "gRPC";
  }

  @Override
  public void create(DataSetCollection place, int dimension) {
    var collection = place.name(this);
    var metrics = place.metrics();
    if (metrics.size() == 1) {
      done(client.createCollectionAsync(collection, params(metrics.iterator().next(), dimension)));
    } else {
      var named = new HashMap<String, VectorParams>();
      metrics.forEach(metric -> named.put(nameOf(metric), params(metric, dimension)));
      done(client.createCollectionAsync(collection, named));
    }
  }

  private static VectorParams params(Metric metric, int dimension) {
    return VectorParams.newBuilder()
        .setSize(dimension)
        .setDistance(Distance.valueOf(metric.wireName()))
        .build();
  }

  @Override
  public void store(DataSetCollection place, DataSet data, int from, int to) {
    var metrics = place.metrics();
    var upsert = UpsertPoints.newBuilder().setCollectionName(place.name(this)).setWait(true);
    for (var id = from; id < to; id++) {
      var point = PointStruct.newBuilder().setId(id(id));
      var row = Floats.asList(data.vectors().row(id));
      if (metrics.size() == 1) {
        point.setVectors(vectors(row));
      } else {
        var named = new HashMap<String, Vector>();
        metrics.forEach(metric -> named.put(nameOf(metric), vector(row)));
        point.setVectors(namedVectors(named));
      }
      if (place.withPayload()) {
        point.putAllPayload(fromJson(data.payload(id)).getStructValue().getFieldsMap());
      }
      upsert.addPoints(point);
    }
    done(client.upsertAsync(upsert.build(), LIMIT));
  }

  @Override
  public List<Hit> search(GroundTruthQuery request) {
    var query =
        QueryPoints.newBuilder()
            .setCollectionName(DataSetCollection.of(request.metric()).name(this))
            .setQuery(nearest(Floats.asList(request.vector())))
            .setLimit(GroundTruthQuery.LIMIT)
            .setParams(SearchParams.newBuilder().setExact(true));
    DataSetCollection.vectorName(request.metric()).ifPresent(query::setUsing);
    request.filter().ifPresent(filter -> query.setFilter(Filters.toGrpc(filter)));
    return done(client.queryAsync(query.build(), LIMIT)).stream()
        .map(hit -> new Hit((int) hit.getId().getNum(), hit.getScore()))
        .toList();
  }

  @Override
  public long count(String collection, Optional<JsonNode> filter) {
    return done(
        client.countAsync(
            collection, filter.map(Filters::toGrpc).orElse(null), /* exact= */ true, LIMIT));
  }

  @Override
  public List<RetrievedPoint> retrieve(String collection, List<Integer> ids) {
    var points =
        done(
            client.retrieveAsync(
                collection,
                ids.stream().map(one -> id(one.longValue())).toList(),
                /* withPayload= */ true,
                /* withVectors= */ true,
                null));
    return points.stream().map(GrpcProtocolClient::retrieved).toList();
  }

  private static RetrievedPoint retrieved(Points.RetrievedPoint point) {
    var vector = Floats.toArray(point.getVectors().getVector().getDense().getDataList());
    return new RetrievedPoint((int) point.getId().getNum(), value(point.getPayloadMap()), vector);
  }

  /** Converts JSON to a gRPC payload value. */
  public static Value fromJson(JsonNode json) {
    return switch (json.getNodeType()) {
      case STRING -> value(json.textValue());
      case BOOLEAN -> value(json.booleanValue());
      case NUMBER -> json.isIntegralNumber() ? value(json.longValue()) : value(json.doubleValue());
      case ARRAY -> list(json.valueStream().map(GrpcProtocolClient::fromJson).toList());
      case OBJECT -> {
        var members = new HashMap<String, Value>();
        json.forEachEntry((name, member) -> members.put(name, fromJson(member)));
        yield value(members);
      }
      case NULL -> nullValue();
      case BINARY, MISSING, POJO -> throw new IllegalArgumentException("not JSON: " + json);
    };
  }

  private static String nameOf(Metric metric) {
    return metric.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() {
    client.close();
  }
}
