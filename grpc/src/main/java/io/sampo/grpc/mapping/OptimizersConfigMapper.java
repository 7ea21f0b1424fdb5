package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps optimizer settings between protobuf and the model. */
final class OptimizersConfigMapper {
  private OptimizersConfigMapper() {}

  static OptimizersConfig config(Collections.OptimizersConfigDiff optimizers) {
    return ProtoFields.read(
        optimizers,
        OptimizersConfig.class,
        Map.of("max_optimization_threads", () -> threads(optimizers)));
  }

  private static @Nullable OptimizationThreads threads(
      Collections.OptimizersConfigDiff optimizers) {
    if (optimizers.hasMaxOptimizationThreads()) {
      var threads = optimizers.getMaxOptimizationThreads();
      return switch (threads.getVariantCase()) {
        case VALUE -> new OptimizationThreads.Fixed(ProtoFields.saturated(threads.getValue()));
        case SETTING -> new OptimizationThreads.Auto();
        case VARIANT_NOT_SET ->
            throw new InvalidArgumentException("Malformed max_optimization_threads");
      };
    }
    return optimizers.hasDeprecatedMaxOptimizationThreads()
        ? new OptimizationThreads.Fixed(
            ProtoFields.saturated(optimizers.getDeprecatedMaxOptimizationThreads()))
        : null;
  }

  /** Maps optimizer settings to their message. An unset thread limit becomes {@code Auto}. */
  static Collections.OptimizersConfigDiff config(OptimizersConfig optimizers) {
    var result = Collections.OptimizersConfigDiff.newBuilder();
    ProtoFields.write(optimizers, result, "max_optimization_threads");
    var threads = result.getMaxOptimizationThreadsBuilder();
    switch (optimizers.maxOptimizationThreads()) {
      case OptimizationThreads.Fixed(var count) -> threads.setValue(count);
      case OptimizationThreads.Auto() ->
          threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
      case null -> threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
    }
    return result.build();
  }
}
