package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Message;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ProtoEnumsTest {
  static Stream<Arguments> pairs() {
    return Stream.of(
        arguments(CollectionInfo.Status.class, Collections.CollectionStatus.getDescriptor()),
        arguments(Datatype.class, Collections.Datatype.getDescriptor()),
        arguments(Distance.class, Collections.Distance.getDescriptor()),
        arguments(FieldSchema.FieldType.class, Collections.PayloadSchemaType.getDescriptor()),
        arguments(FieldSchema.FieldType.class, Points.FieldType.getDescriptor()),
        arguments(FieldSchema.Tokenizer.class, Collections.TokenizerType.getDescriptor()),
        arguments(HnswConfig.Algorithm.class, Collections.IndexingAlgorithm.getDescriptor()),
        arguments(HnswConfig.Effort.class, Collections.IndexingEffort.getDescriptor()),
        arguments(Memory.class, Collections.Memory.getDescriptor()),
        arguments(Modifier.class, Collections.Modifier.getDescriptor()),
        arguments(QuantizationConfig.Bits.class, Collections.TurboQuantBitSize.getDescriptor()),
        arguments(
            QuantizationConfig.Compression.class, Collections.CompressionRatio.getDescriptor()),
        arguments(
            QuantizationConfig.Encoding.class,
            Collections.BinaryQuantizationEncoding.getDescriptor()),
        arguments(
            QuantizationConfig.QueryEncoding.class,
            Collections.BinaryQuantizationQueryEncoding.Setting.getDescriptor()),
        arguments(ReplicaState.class, Collections.ReplicaState.getDescriptor()),
        arguments(RescoringStrategy.class, Collections.RescoringStrategy.getDescriptor()),
        arguments(ReshardingInfo.Direction.class, Collections.ReshardingDirection.getDescriptor()),
        arguments(ShardingMethod.class, Collections.ShardingMethod.getDescriptor()),
        arguments(TransferMethod.class, Collections.ShardTransferMethod.getDescriptor()),
        arguments(OrderBy.Direction.class, Points.Direction.getDescriptor()),
        arguments(Query.Fusion.class, Points.Fusion.getDescriptor()),
        arguments(Query.Strategy.class, Points.RecommendStrategy.getDescriptor()),
        arguments(QueryBatchRequest.OnError.class, Points.BatchErrorMode.getDescriptor()),
        arguments(ReadOptions.Consistency.Name.class, Points.ReadConsistencyType.getDescriptor()),
        arguments(UpdateRequest.UpdateMode.class, Points.UpdateMode.getDescriptor()),
        arguments(WriteOptions.Ordering.class, Points.WriteOrderingType.getDescriptor()));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void everyConstantHasAValueOfItsOwn(Class<? extends Enum<?>> model, EnumDescriptor proto) {
    for (Enum<?> constant : model.getEnumConstants()) {
      Object read = ProtoEnums.constant(ProtoEnums.value(constant, proto), model);
      assertThat(read).isSameAs(constant);
    }
  }

  @Test
  void theDefaultDatatypeIsUnset() {
    var index =
        Collections.SparseIndexConfig.newBuilder().setDatatype(Collections.Datatype.Default);

    assertThat(ProtoFields.get(index.build(), "datatype", Datatype.class)).isNull();
  }

  @Test
  void rejectsPlaceholdersAndUnknownNumbers() {
    assertThatThrownBy(() -> distance(0))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageEndingWith("Malformed distance parameter: UnknownDistance");
    assertThatThrownBy(() -> distance(77))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageEndingWith("Malformed distance parameter: 77");
  }

  @Test
  void unknownNumbersInPointRequestsAreRejected() {
    assertRejected(
        Points.QueryBatchPoints.newBuilder().setOnErrorValue(9).build(),
        "on_error",
        QueryBatchRequest.OnError.class,
        "unknown BatchErrorMode value 9");
    assertRejected(
        Points.OrderBy.newBuilder().setDirectionValue(9).build(),
        "direction",
        OrderBy.Direction.class,
        "Malformed order_by direction: 9");
    assertRejected(
        Points.ReadConsistency.newBuilder().setTypeValue(9).build(),
        "type",
        ReadOptions.Consistency.Name.class,
        "invalid read consistency type value 9");
    assertRejected(
        Points.WriteOrdering.newBuilder().setTypeValue(9).build(),
        "type",
        WriteOptions.Ordering.class,
        "invalid write ordering type value 9");
    assertRejected(
        Points.UpsertPoints.newBuilder().setUpdateModeValue(9).build(),
        "update_mode",
        UpdateRequest.UpdateMode.class,
        "unknown UpdateMode value");
  }

  private static void assertRejected(Message message, String field, Class<?> type, String text) {
    assertThatThrownBy(() -> ProtoFields.constant(message, field, type))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessage(text);
  }

  private static Distance distance(int number) {
    var params = Collections.VectorParams.newBuilder().setDistanceValue(number).build();
    return ProtoFields.require(params, "distance", Distance.class);
  }
}
