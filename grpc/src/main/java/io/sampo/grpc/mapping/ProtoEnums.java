package io.sampo.grpc.mapping;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the constants of the model's enums with protobuf's values by name, ignoring case and
 * underscores. A value may also start like the name of its type: {@code RescoringByShard} of {@code
 * RescoringStrategy} is {@code BY_SHARD}.
 */
final class ProtoEnums {
  /** The constant of each value that has one, since point requests read enums too. */
  private static final Map<Key, Object> CONSTANTS = new ConcurrentHashMap<>();

  private record Key(EnumValueDescriptor value, Class<?> type) {}

  private ProtoEnums() {}

  /** Returns the value's constant, or {@code null} for the default datatype. Rejects all others. */
  static <E> @Nullable E constant(EnumValueDescriptor value, Class<E> type) {
    if (value.equals(Collections.Datatype.Default.getValueDescriptor())) {
      return null;
    }
    return type.cast(CONSTANTS.computeIfAbsent(new Key(value, type), _ -> find(value, type)));
  }

  private static Object find(EnumValueDescriptor value, Class<?> type) {
    for (var constant : type.getEnumConstants()) {
      if (matches((Enum<?>) constant, value)) {
        return constant;
      }
    }
    throw new InvalidArgumentException(errorText(value));
  }

  static EnumValueDescriptor value(Enum<?> constant, EnumDescriptor type) {
    return type.getValues().stream()
        .filter(value -> matches(constant, value))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(type.getName() + " lacks " + constant));
  }

  private static boolean matches(Enum<?> constant, EnumValueDescriptor value) {
    var word = plain(constant.name());
    var name = plain(value.getName());
    return name.endsWith(word)
        && plain(value.getType().getName())
            .startsWith(name.substring(0, name.length() - word.length()));
  }

  private static String plain(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }

  /** Words the error for a value that has no constant. */
  private static String errorText(EnumValueDescriptor value) {
    int number = value.getNumber();
    return switch (value.getType().getName()) {
      case "BatchErrorMode", "Fusion", "RecommendStrategy" ->
          "unknown " + value.getType().getName() + " value " + number;
      case "BinaryQuantizationEncoding" -> "Unknown encoding: " + number;
      case "CompressionRatio" -> "Unknown compression ratio: " + number;
      case "Datatype" -> "Malformed datatype parameter: " + number;
      case "Direction" -> "Malformed order_by direction: " + number;
      case "Distance" ->
          "Malformed distance parameter: " + (number == 0 ? value.getName() : number);
      case "FieldType" -> "cannot convert field_type";
      case "IndexingAlgorithm" -> "Malformed indexing algorithm";
      case "IndexingEffort" -> "Malformed indexing effort";
      case "Memory" -> "Malformed memory parameter: " + number;
      case "Modifier" -> "Malformed modifier parameter: " + number;
      case "ReadConsistencyType" -> "invalid read consistency type value " + number;
      case "ReplicaState" -> "Malformed replica state: " + number;
      case "RescoringStrategy" -> "Malformed rescoring strategy";
      case "Setting" -> "Unknown query encoding: " + number;
      case "ShardTransferMethod" -> "Malformed shard transfer method";
      case "ShardingMethod" -> "Malformed sharding method: " + number;
      case "TokenizerType" -> "unknown tokenizer type";
      case "TurboQuantBitSize" -> "Unknown bits: " + number;
      case "UpdateMode" -> "unknown UpdateMode value";
      case "WriteOrderingType" -> "invalid write ordering type value " + number;
      default -> "Unknown " + value.getType().getName() + " value " + number;
    };
  }
}
