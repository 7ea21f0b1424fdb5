package io.sampo.storage.vector;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** Detects which CPU instructions the JIT compiler uses; the JVM emulates missing ones slowly. */
final class CpuFeatures {
  /** True if the CPU has FMA. Without it, {@link Math#fma} computes with {@code BigDecimal}. */
  static final boolean HAS_FMA = option("UseFMA").map(Boolean::parseBoolean).orElse(true);

  /** False on x86 without SSE4, which the SIMD kernels need; true otherwise. */
  static final boolean HAS_SIMD = option("UseSSE").map(Integer::parseInt).orElse(4) >= 4;

  /** True if the JIT compiles SIMD conversions such as bytes to shorts, which on x86 needs AVX. */
  static final boolean CONVERTS_LANES = option("UseAVX").map(Integer::parseInt).orElse(1) >= 1;

  private CpuFeatures() {}

  /** Returns {@code a * b + c}, fused if the processor has the instruction. */
  static float multiplyAdd(float a, float b, float c) {
    return HAS_FMA ? Math.fma(a, b, c) : a * b + c;
  }

  /** Returns exactly the result of {@link Math#fma}, quickly even without the instruction. */
  static float fma(float a, float b, float c) {
    return HAS_FMA ? Math.fma(a, b, c) : emulatedFma(a, b, c);
  }

  /**
   * Computes a correctly rounded {@code a * b + c} in double precision, by rounding the sum to odd
   * before rounding it to a float (Boldo and Melquiond, 2008).
   */
  static float emulatedFma(float a, float b, float c) {
    double product = (double) a * b;
    double sum = product + c;
    double added = sum - product;
    double error = (product - (sum - added)) + (c - added);
    if (error == 0 || !Double.isFinite(sum) || (Double.doubleToRawLongBits(sum) & 1) != 0) {
      return (float) sum;
    }
    return (float) (error > 0 ? Math.nextUp(sum) : Math.nextDown(sum));
  }

  private static Optional<String> option(String name) {
    try {
      return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
          .map(options -> options.getVMOption(name).getValue());
    } catch (IllegalArgumentException unknownOption) {
      return Optional.empty();
    }
  }
}
