package io.sampo.grpc.services;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.Alias;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.grpc.mapping.ClusterInfoMapper;
import io.sampo.grpc.mapping.CollectionInfoMapper;
import io.sampo.grpc.mapping.CollectionRequestMapper;
import io.sampo.grpc.mapping.CollectionRequestValidator;
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.grpc.mapping.RequestOptionsMapper;
import io.sampo.grpc.mapping.ShardKeyMapper;
import io.sampo.grpc.mapping.ShardOperationMapper;
import io.sampo.proto.Collections;
import io.sampo.proto.Collections.CollectionOperationResponse;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@code qdrant.Collections} service. */
public final class CollectionsService {
  private final CollectionsApi collections;
  private final ClusterApi cluster;

  private CollectionsService(CollectionsApi collections, ClusterApi cluster) {
    this.collections = collections;
    this.cluster = cluster;
  }

  public static List<GrpcMethod> methods(CollectionsApi collections, ClusterApi cluster) {
    var service = new CollectionsService(collections, cluster);
    return List.of(
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, CollectionsGrpc.getGetMethod(), service::get),
        GrpcMethod.unary(RequiredAccess.ANY, CollectionsGrpc.getListMethod(), service::list),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            CollectionsGrpc.getCollectionExistsMethod(),
            service::exists),
        GrpcMethod.unary(RequiredAccess.MANAGE, CollectionsGrpc.getCreateMethod(), service::create),
        GrpcMethod.unary(RequiredAccess.MANAGE, CollectionsGrpc.getUpdateMethod(), service::update),
        GrpcMethod.unary(RequiredAccess.MANAGE, CollectionsGrpc.getDeleteMethod(), service::delete),
        GrpcMethod.unary(
            RequiredAccess.MANAGE,
            CollectionsGrpc.getUpdateAliasesMethod(),
            service::updateAliases),
        GrpcMethod.unary(
            RequiredAccess.ANY, CollectionsGrpc.getListAliasesMethod(), service::listAliases),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            CollectionsGrpc.getListCollectionAliasesMethod(),
            service::listCollectionAliases),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            CollectionsGrpc.getListShardKeysMethod(),
            service::listShardKeys),
        GrpcMethod.unary(
            RequiredAccess.INSPECT,
            CollectionsGrpc.getCollectionClusterInfoMethod(),
            service::clusterInfo),
        GrpcMethod.unary(
            RequiredAccess.MANAGE,
            CollectionsGrpc.getCreateShardKeyMethod(),
            service::createShardKey),
        GrpcMethod.unary(
            RequiredAccess.MANAGE,
            CollectionsGrpc.getDeleteShardKeyMethod(),
            service::deleteShardKey),
        GrpcMethod.unary(
            RequiredAccess.MANAGE,
            CollectionsGrpc.getUpdateCollectionClusterSetupMethod(),
            service::updateShards));
  }

  private CompletionStage<Collections.GetCollectionInfoResponse> get(
      Call<Collections.GetCollectionInfoRequest> call) {
    String name = call.message().getCollectionName();
    PointRequestValidator.collectionName(name);
    var keys = call.rights().shardKeys(name);
    return (keys.isPresent() ? collections.info(name, keys.get()) : collections.info(name))
        .thenApply(info ->
            Collections.GetCollectionInfoResponse.newBuilder()
                .setResult(CollectionInfoMapper.info(info))
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Collections.ListCollectionsResponse> list(
      Call<Collections.ListCollectionsRequest> call) {
    var response = Collections.ListCollectionsResponse.newBuilder();
    collections.list().stream()
        .filter(call.rights()::lists)
        .forEach(name -> response.addCollectionsBuilder().setName(name));
    return CompletableFuture.completedFuture(response.setTime(call.seconds()).build());
  }

  private CompletionStage<Collections.CollectionExistsResponse> exists(
      Call<Collections.CollectionExistsRequest> call) {
    String name = call.message().getCollectionName();
    PointRequestValidator.collectionName(name);
    var response = Collections.CollectionExistsResponse.newBuilder();
    response.getResultBuilder().setExists(collections.exists(name));
    return CompletableFuture.completedFuture(response.setTime(call.seconds()).build());
  }

  private CompletionStage<CollectionOperationResponse> create(
      Call<Collections.CreateCollection> call) {
    var request = call.message();
    CollectionRequestValidator.create(request);
    return done(
        call,
        collections.create(
            request.getCollectionName(),
            CollectionRequestMapper.create(request),
            timeout(request.hasTimeout(), request.getTimeout())));
  }

  private CompletionStage<CollectionOperationResponse> update(
      Call<Collections.UpdateCollection> call) {
    var request = call.message();
    CollectionRequestValidator.update(request);
    return done(
        call,
        collections.update(
            request.getCollectionName(),
            CollectionRequestMapper.update(request),
            timeout(request.hasTimeout(), request.getTimeout())));
  }

  private CompletionStage<CollectionOperationResponse> delete(
      Call<Collections.DeleteCollection> call) {
    var request = call.message();
    PointRequestValidator.collectionName(request.getCollectionName());
    return done(
        call,
        collections.delete(
            request.getCollectionName(), timeout(request.hasTimeout(), request.getTimeout())));
  }

  private CompletionStage<CollectionOperationResponse> updateAliases(
      Call<Collections.ChangeAliases> call) {
    var request = call.message();
    return done(
        call,
        collections.changeAliases(
            CollectionRequestMapper.aliases(request),
            timeout(request.hasTimeout(), request.getTimeout())));
  }

  /** Maps the timeout of a collection operation. Zero counts as unset. */
  private static @Nullable Duration timeout(boolean given, long seconds) {
    return RequestOptionsMapper.seconds(given && seconds != 0, seconds);
  }

  private static CompletionStage<CollectionOperationResponse> done(
      Call<?> call, CompletionStage<Boolean> changed) {
    return changed.thenApply(result ->
        CollectionOperationResponse.newBuilder().setResult(result).setTime(call.seconds()).build());
  }

  private CompletionStage<Collections.ListAliasesResponse> listAliases(
      Call<Collections.ListAliasesRequest> call) {
    return CompletableFuture.completedFuture(aliases(call, collections.aliases()));
  }

  private CompletionStage<Collections.ListAliasesResponse> listCollectionAliases(
      Call<Collections.ListCollectionAliasesRequest> call) {
    String name = call.message().getCollectionName();
    PointRequestValidator.collectionName(name);
    return CompletableFuture.completedFuture(aliases(call, collections.aliases(name)));
  }

  private static Collections.ListAliasesResponse aliases(Call<?> call, List<Alias> aliases) {
    return Collections.ListAliasesResponse.newBuilder()
        .addAllAliases(
            aliases.stream().filter(call.rights()::lists).map(CollectionInfoMapper::alias).toList())
        .setTime(call.seconds())
        .build();
  }

  /** Lists the shard keys. A collection with automatic sharding has none. */
  private CompletionStage<Collections.ListShardKeysResponse> listShardKeys(
      Call<Collections.ListShardKeysRequest> call) {
    String name = call.message().getCollectionName();
    PointRequestValidator.collectionName(name);
    var response = Collections.ListShardKeysResponse.newBuilder();
    call.rights()
        .visibleKeys(name, collections.shardKeys(name).orElse(List.of()))
        .forEach(key -> response.addShardKeysBuilder().setKey(ShardKeyMapper.key(key)));
    return CompletableFuture.completedFuture(response.setTime(call.seconds()).build());
  }

  private CompletionStage<Collections.CollectionClusterInfoResponse> clusterInfo(
      Call<Collections.CollectionClusterInfoRequest> call) {
    String name = call.message().getCollectionName();
    PointRequestValidator.collectionName(name);
    return cluster
        .collection(name)
        .thenApply(info -> ClusterInfoMapper.collection(info, call.seconds()));
  }

  private CompletionStage<Collections.CreateShardKeyResponse> createShardKey(
      Call<Collections.CreateShardKeyRequest> call) {
    var request = call.message();
    requireClusterMode();
    PointRequestValidator.collectionName(request.getCollectionName());
    return collections
        .createShardKey(
            request.getCollectionName(),
            ShardKeyMapper.newShardKey(request.getRequest()),
            timeout(request.hasTimeout(), request.getTimeout()))
        .thenApply(result ->
            Collections.CreateShardKeyResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Collections.DeleteShardKeyResponse> deleteShardKey(
      Call<Collections.DeleteShardKeyRequest> call) {
    var request = call.message();
    requireClusterMode();
    PointRequestValidator.collectionName(request.getCollectionName());
    return collections
        .deleteShardKey(
            request.getCollectionName(),
            ShardKeyMapper.key(request.getRequest().getShardKey()),
            timeout(request.hasTimeout(), request.getTimeout()))
        .thenApply(result ->
            Collections.DeleteShardKeyResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Collections.UpdateCollectionClusterSetupResponse> updateShards(
      Call<Collections.UpdateCollectionClusterSetupRequest> call) {
    var request = call.message();
    requireClusterMode();
    String name = request.getCollectionName();
    PointRequestValidator.collectionName(name);
    var timeout = timeout(request.hasTimeout(), request.getTimeout());
    CompletionStage<Boolean> done =
        switch (request.getOperationCase()) {
          case CREATE_SHARD_KEY ->
              collections.createShardKey(
                  name, ShardKeyMapper.newShardKey(request.getCreateShardKey()), timeout);
          case DELETE_SHARD_KEY ->
              collections.deleteShardKey(
                  name, ShardKeyMapper.key(request.getDeleteShardKey().getShardKey()), timeout);
          case MOVE_SHARD ->
              collections.changeShards(
                  name, ShardOperationMapper.move(request.getMoveShard()), timeout);
          case REPLICATE_SHARD ->
              collections.changeShards(
                  name, ShardOperationMapper.replicate(request.getReplicateShard()), timeout);
          case ABORT_TRANSFER ->
              collections.changeShards(
                  name, ShardOperationMapper.abort(request.getAbortTransfer()), timeout);
          case RESTART_TRANSFER ->
              collections.changeShards(
                  name, ShardOperationMapper.restart(request.getRestartTransfer()), timeout);
          case DROP_REPLICA ->
              collections.changeShards(
                  name, ShardOperationMapper.drop(request.getDropReplica()), timeout);
          case REPLICATE_POINTS ->
              collections.changeShards(
                  name, ShardOperationMapper.copy(request.getReplicatePoints()), timeout);
          case OPERATION_NOT_SET -> throw new InvalidArgumentException("empty operation");
        };
    return done.thenApply(result ->
        Collections.UpdateCollectionClusterSetupResponse.newBuilder()
            .setResult(result)
            .setTime(call.seconds())
            .build());
  }

  /** Rejects the request if the node runs in standalone mode. */
  private void requireClusterMode() {
    if (cluster.status().isEmpty()) {
      throw new RejectedException(new Rejection.Standalone());
    }
  }
}
