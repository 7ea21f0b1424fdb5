package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KernelGateTest {
  private static final String SIMD = "simd";

  private final Queue<Runnable> background = new ArrayDeque<>();
  private long nanos;
  private int simdCalls;
  private final KernelGate<String> gate =
      new KernelGate<>(() -> SIMD, "scalar", background::add, () -> nanos);

  /** Returns a sample whose SIMD kernel becomes the faster one after this many calls. */
  private Consumer<String> optimizedAfter(int calls) {
    return kernels -> nanos += !kernels.equals(SIMD) ? 10 : ++simdCalls > calls ? 1 : 100;
  }

  private long callsUntilDue() {
    return LongStream.range(0, 1 << 20).filter(_ -> gate.isDue()).findFirst().orElseThrow();
  }

  @Test
  void opensOnceOneTrainingInTheBackgroundHasMadeTheKernelsFaster() {
    assertThat(gate.isDue()).isTrue();
    gate.train(optimizedAfter(KernelGate.CALLS_PER_ROUND + 1));

    assertThat(gate.isDue()).isFalse();
    assertThat(gate.compiled()).isNull();
    assertThat(simdCalls).isZero();

    background.remove().run();

    assertThat(gate.compiled()).isEqualTo(SIMD);
    assertThat(gate.isDue()).isFalse();
  }

  @Test
  void trainsEverMoreRarelyWithoutAnOptimizingCompilerOrAfterAFailure() {
    assertThat(callsUntilDue()).isZero();
    gate.train(optimizedAfter(Integer.MAX_VALUE));
    background.remove().run();

    assertThat(callsUntilDue()).isEqualTo(KernelGate.FIRST_PAUSE_CALLS);
    gate.train(_ -> {
      throw new IllegalStateException("Already closed");
    });
    background.remove().run();

    assertThat(callsUntilDue()).isEqualTo(2 * KernelGate.FIRST_PAUSE_CALLS);
    assertThat(gate.compiled()).isNull();
  }
}
