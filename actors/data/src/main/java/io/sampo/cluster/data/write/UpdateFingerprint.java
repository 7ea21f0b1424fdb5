package io.sampo.cluster.data.write;

import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.payload.Payloads;
import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Hashes an update, to tell its repetition from another update with the same idempotency key.
 *
 * <p>The order of lists and vectors counts. That of maps and sets does not, because clients and
 * this process order their entries differently each time. Hashes are stored and compared between
 * peers. They depend on the names of records and of their components, except those that are {@code
 * null}, so a release may add an optional component. {@code RecordedFingerprintsTest} pins every
 * name.
 */
final class UpdateFingerprint {
  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          return type.getRecordComponents();
        }
      };

  private UpdateFingerprint() {}

  static long of(UpdateRequest request) {
    return hash(request);
  }

  static long of(List<UpdateRequest> batch) {
    return hash(batch);
  }

  /** Hashes an update or any part of one. */
  static long hash(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case Boolean flag -> SipHash.of('b', flag ? 1 : 0);
      case Integer number -> SipHash.of('i', number);
      case Long number -> SipHash.of('i', number);
      case BigInteger unsigned -> SipHash.of('u', unsigned.longValue());
      case Double number -> SipHash.of('d', Double.doubleToLongBits(number));
      case String text -> sequence('t', text.length(), text::charAt);
      case Enum<?> constant -> hash(constant.name());
      case float[] array -> sequence('a', array.length, i -> Float.floatToIntBits(array[i]));
      case int[] array -> sequence('a', array.length, i -> array[i]);
      case long[] array -> sequence('a', array.length, i -> array[i]);
      case List<?> list -> sequence('l', list.size(), i -> hash(list.get(i)));
      case Set<?> set -> SipHash.of('s', set.stream().mapToLong(UpdateFingerprint::hash).sum());
      case Map<?, ?> map -> SipHash.of('m', hash(map.entrySet()));
      case Map.Entry<?, ?> entry -> SipHash.of(hash(entry.getKey()), hash(entry.getValue()));
      case Payload payload -> hash(Payloads.decode(payload));
      case Record record -> components(record);
      default -> throw new IllegalArgumentException("not part of an update: " + value.getClass());
    };
  }

  private static long sequence(char kind, int length, IntToLongFunction element) {
    long hash = SipHash.of(kind, length);
    for (int i = 0; i < length; i++) {
      // Cheaper than SipHash, which matters for vectors. Each step is a bijection of both inputs.
      hash = Long.rotateLeft((hash ^ element.applyAsLong(i)) * 0x9e3779b97f4a7c15L, 29);
    }
    return SipHash.of(hash);
  }

  private static long components(Record record) {
    long sum = 0;
    for (var component : COMPONENTS.get(record.getClass())) {
      Object value;
      try {
        value = component.getAccessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("cannot read " + component, e);
      }
      if (value != null) {
        sum += SipHash.of(component.getName().hashCode(), hash(value));
      }
    }
    return SipHash.of(record.getClass().getSimpleName().hashCode(), sum);
  }
}
