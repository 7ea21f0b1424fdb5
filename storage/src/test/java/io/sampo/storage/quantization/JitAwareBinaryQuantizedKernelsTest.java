package io.sampo.storage.quantization;

import static io.sampo.storage.quantization.JitAwareBinaryQuantizedKernels.BLOCKS_PER_PROBE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the switch from scalar to SIMD sign kernels. {@link BinaryQuantizedBlockEncoderTest} checks
 * that both give identical bits.
 */
class JitAwareBinaryQuantizedKernelsTest {
  private static final int BLOCKS = 2 * BLOCKS_PER_PROBE;
  private static final Duration SLOW = Duration.ofMillis(1);
  private static final Duration FAST = Duration.ofNanos(100);

  private final BinaryQuantizedQuery query =
      new BinaryQuantizedQuery(
          new PreQuantizationVectorTransform(Distance.DOT, new float[64], false, 1));
  private final MemorySegment block =
      Arena.ofAuto().allocate(BinaryQuantizedVectorTable.blockBytes(64));
  private final Map<String, Duration> takes =
      new HashMap<>(Map.of("estimate", SLOW, "bound", SLOW));
  private final Map<String, Integer> calls = new HashMap<>();
  private final JitAwareBinaryQuantizedKernels warming =
      new JitAwareBinaryQuantizedKernels(counted(), this::now);
  private long nanos;

  @Test
  void eachKernelGetsAFewBlocksUntilItIsSeenToBeFast() {
    assertThat(scan()).isEqualTo(Map.of("estimate", 2, "bound", 2));
    assertThat(warming.estimatesFast()).isFalse();

    takes.put("estimate", FAST);
    assertThat(scan()).isEqualTo(Map.of("estimate", BLOCKS, "bound", 2));
    assertThat(warming.estimatesFast()).as("walks never ask for bounds").isTrue();
    assertThat(warming.isOver()).isFalse();

    takes.put("bound", FAST);
    assertThat(scan()).isEqualTo(Map.of("estimate", BLOCKS, "bound", BLOCKS));
    assertThat(warming.isOver()).isTrue();

    takes.put("estimate", SLOW);
    assertThat(scan()).as("after a pause of the thread").containsEntry("estimate", BLOCKS);
  }

  /** Runs a scan and returns the number of blocks that each SIMD kernel processed. */
  private Map<String, Integer> scan() {
    calls.clear();
    for (int i = 0; i < BLOCKS; i++) {
      warming.estimate(query, block, 0, 0, 0);
      warming.bound(
          query,
          block,
          BinaryQuantizedBlockEncoder.bytes(64),
          1,
          new float[BinaryQuantizedBlockEncoder.BLOCK],
          0);
    }
    return calls;
  }

  private long now() {
    return nanos;
  }

  private BinaryQuantizedKernels counted() {
    return (BinaryQuantizedKernels)
        Proxy.newProxyInstance(
            BinaryQuantizedKernels.class.getClassLoader(),
            new Class<?>[] {BinaryQuantizedKernels.class},
            (_, method, arguments) -> {
              nanos += takes.getOrDefault(method.getName(), FAST).toNanos();
              calls.merge(method.getName(), 1, Integer::sum);
              return method.invoke(new NonSimdBinaryKernels(), arguments);
            });
  }
}
