package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.Memory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Maps the {@code memory} setting of a component: cold, cached or pinned in RAM. */
final class MemoryResidencySettingMapper {
  private MemoryResidencySettingMapper() {}

  /** Maps the protobuf enum number of a {@code memory} setting; {@code null} if not given. */
  static @Nullable Memory memory(boolean given, int number) {
    if (!given) {
      return null;
    }
    return switch (number) {
      case Collections.Memory.Cold_VALUE -> Memory.COLD;
      case Collections.Memory.Cached_VALUE -> Memory.CACHED;
      case Collections.Memory.Pinned_VALUE -> Memory.PINNED;
      default -> throw new InvalidArgumentException("Malformed memory parameter: " + number);
    };
  }

  static @Nullable Memory memory(Collections.PayloadStorageParams params) {
    return memory(params.hasMemory(), params.getMemoryValue());
  }

  static @Nullable Memory memory(Collections.IdTrackerParams params) {
    return memory(params.hasMemory(), params.getMemoryValue());
  }

  /** Calls the setter unless {@code memory} is {@code null}. */
  static void set(@Nullable Memory memory, Consumer<Collections.Memory> setter) {
    if (memory != null) {
      setter.accept(
          switch (memory) {
            case COLD -> Collections.Memory.Cold;
            case CACHED -> Collections.Memory.Cached;
            case PINNED -> Collections.Memory.Pinned;
          });
    }
  }
}
