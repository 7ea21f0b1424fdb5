package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueConverters.Validating;
import io.sampo.http.json.request.PointReadRequestReader;
import io.sampo.http.json.response.PagedResultWriter;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints that read this peer's replica of one shard, whatever the replica's state. */
public final class LocalShardRoutes {
  private static final String POINTS = "/collections/{collection_name}/shards/{shard_id}/points";

  private LocalShardRoutes() {}

  public static List<Route> of(PointsApi points) {
    return List.of(
        read(points, "", PointReadRequestReader::retrieve, PagedResultWriter::records),
        read(points, "/scroll", PointReadRequestReader::scroll, PagedResultWriter::scroll),
        read(points, "/count", PointReadRequestReader::count, PointRoutes::count));
  }

  private record Body<Q>(Q request, @Nullable ShardId owner) {}

  private static <R> Route read(
      PointsApi points,
      String path,
      Validating<PointRead<R>> parser,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        RequiredAccess.READ,
        "POST",
        POINTS + path,
        call -> {
          var collection = call.collection();
          var shard = call.shard();
          var options = call.readOptions();
          var body =
              call.body((json, at) ->
                  new Body<>(parser.read(json, at), PointReadRequestReader.hashRingFilter(json)));
          var local = options.restrictedTo(new ReadOptions.LocalShard(shard, body.owner(), null));
          return PointRoutes.pages(
              points.readPages(collection, body.request(), local).thenApply(writer), local);
        });
  }
}
