package io.sampo.grpc.services;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.grpc.mapping.PointRequestValidator.collectionName;
import static io.sampo.grpc.services.MethodResponses.method;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.Alias;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.CollectionInfoMapper;
import io.sampo.grpc.mapping.CollectionRequestMapper;
import io.sampo.grpc.mapping.CollectionRequestValidator;
import io.sampo.grpc.mapping.RequestOptionsMapper;
import io.sampo.grpc.mapping.ShardKeyMapper;
import io.sampo.grpc.mapping.ShardOperationMapper;
import io.sampo.proto.Collections;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@code qdrant.Collections} service. */
public record CollectionsService(CollectionsApi collections, ClusterApi cluster) {

  public List<GrpcMethod> methods() {
    return List.of(
        method(READ_SCOPED, CollectionsGrpc.getGetMethod(), this::get),
        method(ANY, CollectionsGrpc.getListMethod(), this::list),
        method(READ_SCOPED, CollectionsGrpc.getCollectionExistsMethod(), this::exists),
        method(MANAGE, CollectionsGrpc.getCreateMethod(), this::create),
        method(MANAGE, CollectionsGrpc.getUpdateMethod(), this::update),
        method(
            MANAGE,
            CollectionsGrpc.getDeleteMethod(),
            call -> collections.delete(collectionName(call), timeout(call))),
        method(MANAGE, CollectionsGrpc.getUpdateAliasesMethod(), this::updateAliases),
        method(
            ANY,
            CollectionsGrpc.getListAliasesMethod(),
            call -> visible(call, collections.aliases())),
        method(
            READ_SCOPED,
            CollectionsGrpc.getListCollectionAliasesMethod(),
            call -> visible(call, collections.aliases(collectionName(call)))),
        method(READ_SCOPED, CollectionsGrpc.getListShardKeysMethod(), this::listShardKeys),
        GrpcMethod.unary(
            INSPECT, CollectionsGrpc.getCollectionClusterInfoMethod(), this::clusterInfo),
        method(
            MANAGE,
            CollectionsGrpc.getCreateShardKeyMethod(),
            call -> createShardKey(inCluster(call), call.message().getRequest(), timeout(call))),
        method(
            MANAGE,
            CollectionsGrpc.getDeleteShardKeyMethod(),
            call -> deleteShardKey(inCluster(call), call.message().getRequest(), timeout(call))),
        method(
            MANAGE, CollectionsGrpc.getUpdateCollectionClusterSetupMethod(), this::updateShards));
  }

  private CompletionStage<Collections.CollectionInfo> get(Call<?> call) {
    var name = collectionName(call);
    var keys = call.rights().shardKeys(name);
    return (keys.isPresent() ? collections.info(name, keys.get()) : collections.info(name))
        .thenApply(CollectionInfoMapper::info);
  }

  private CompletionStage<List<Collections.CollectionDescription>> list(Call<?> call) {
    return completedFuture(
        collections.list().stream()
            .filter(call.rights()::lists)
            .map(name -> Collections.CollectionDescription.newBuilder().setName(name).build())
            .toList());
  }

  private CompletionStage<Collections.CollectionExists> exists(Call<?> call) {
    boolean exists = collections.exists(collectionName(call));
    return completedFuture(Collections.CollectionExists.newBuilder().setExists(exists).build());
  }

  private CompletionStage<Boolean> create(Call<Collections.CreateCollection> call) {
    CollectionRequestValidator.create(call.message());
    return collections.create(
        call.collection(), CollectionRequestMapper.create(call.message()), timeout(call));
  }

  private CompletionStage<Boolean> update(Call<Collections.UpdateCollection> call) {
    CollectionRequestValidator.update(call.message());
    return collections.update(
        call.collection(), CollectionRequestMapper.update(call.message()), timeout(call));
  }

  private CompletionStage<Boolean> updateAliases(Call<Collections.ChangeAliases> call) {
    return collections.changeAliases(
        CollectionRequestMapper.aliases(call.message()), timeout(call));
  }

  /** Maps the timeout of a collection operation. Zero counts as unset. */
  private static @Nullable Duration timeout(Call<? extends Message> call) {
    var timeout = RequestOptionsMapper.timeout(call.message());
    return Duration.ZERO.equals(timeout) ? null : timeout;
  }

  private static CompletionStage<List<Collections.AliasDescription>> visible(
      Call<?> call, List<Alias> aliases) {
    return completedFuture(
        aliases.stream().filter(call.rights()::lists).map(CollectionInfoMapper::alias).toList());
  }

  /** Lists the shard keys. A collection with automatic sharding has none. */
  private CompletionStage<List<Collections.ShardKeyDescription>> listShardKeys(Call<?> call) {
    var name = collectionName(call);
    var keys = call.rights().visibleKeys(name, collections.shardKeys(name).orElse(List.of()));
    return completedFuture(
        keys.stream()
            .map(ShardKeyMapper::key)
            .map(key -> Collections.ShardKeyDescription.newBuilder().setKey(key).build())
            .toList());
  }

  private CompletionStage<Collections.CollectionClusterInfoResponse> clusterInfo(Call<?> call) {
    return cluster
        .collection(collectionName(call))
        .thenApply(info -> CollectionInfoMapper.cluster(info, call.seconds()));
  }

  private CompletionStage<Boolean> createShardKey(
      String name, Collections.CreateShardKey create, @Nullable Duration timeout) {
    return collections.createShardKey(name, ShardKeyMapper.newShardKey(create), timeout);
  }

  private CompletionStage<Boolean> deleteShardKey(
      String name, Collections.DeleteShardKey delete, @Nullable Duration timeout) {
    return collections.deleteShardKey(name, ShardKeyMapper.key(delete.getShardKey()), timeout);
  }

  private CompletionStage<Boolean> updateShards(
      Call<Collections.UpdateCollectionClusterSetupRequest> call) {
    var name = inCluster(call);
    var request = call.message();
    if (request.hasCreateShardKey()) {
      return createShardKey(name, request.getCreateShardKey(), timeout(call));
    }
    return request.hasDeleteShardKey()
        ? deleteShardKey(name, request.getDeleteShardKey(), timeout(call))
        : collections.changeShards(name, ShardOperationMapper.change(request), timeout(call));
  }

  /** Returns the call's collection, or rejects the call if the node runs in standalone mode. */
  private String inCluster(Call<?> call) {
    if (cluster.status().isEmpty()) {
      throw new RejectedException(new Rejection.Standalone());
    }
    return collectionName(call);
  }
}
