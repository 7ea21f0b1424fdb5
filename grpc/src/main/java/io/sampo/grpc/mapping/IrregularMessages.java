package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.proto.Collections;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.StrictModeConfig;

/** Names the mapper of each message that {@link ProtoFields} cannot bind to a record by itself. */
final class IrregularMessages {
  private IrregularMessages() {}

  static Object read(Message message, Class<?> record) {
    return switch (message) {
      case Common.Filter filter -> FilterMapper.filter(filter);
      case Points.ShardKeySelector selector -> ShardKeyMapper.selector(selector);
      case Points.WithPayloadSelector selector -> PointAndFieldSelectorMapper.payload(selector);
      case Points.WithVectorsSelector selector -> PointAndFieldSelectorMapper.vectors(selector);
      case Points.PointsSelector selector -> PointAndFieldSelectorMapper.points(selector);
      case Points.SearchParams params -> QueryMapper.params(params);
      case Points.LookupLocation lookup -> QueryMapper.lookup(lookup);
      case Points.WithLookup lookup -> AggregationMapper.lookup(lookup);
      case Collections.QuantizationConfig config -> SettingsMapper.quantization(config);
      case Collections.QuantizationConfigDiff diff -> SettingsMapper.quantizationDiff(diff);
      case Collections.BinaryQuantizationQueryEncoding encoding ->
          SettingsMapper.queryEncoding(encoding);
      case Collections.OptimizersConfigDiff config -> SettingsMapper.optimizers(config);
      case Collections.StrictModeConfig config -> SettingsMapper.strictMode(config);
      case Collections.StopwordsSet stopwords -> PayloadIndexMapper.stopwords(stopwords);
      case Collections.StemmingAlgorithm stemmer -> PayloadIndexMapper.stemmer(stemmer);
      default -> ProtoFields.read(message, record);
    };
  }

  static Message write(Record record, Message.Builder builder) {
    return switch (record) {
      case ShardKey key -> ShardKeyMapper.key(key);
      case QuantizationConfig config -> SettingsMapper.quantization(config);
      case OptimizersConfig config -> SettingsMapper.optimizers(config);
      case StrictModeConfig config -> SettingsMapper.strictMode(config);
      default -> ProtoFields.write(record, builder).build();
    };
  }
}
