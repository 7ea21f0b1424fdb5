package io.sampo.storage.vector;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether kernels can use the Vector API. It is an incubator module, so the JVM has it only
 * if it was started with {@code --add-modules jdk.incubator.vector}, as the launcher does.
 */
public final class VectorApiAvailability {
  private static final Logger LOG = LoggerFactory.getLogger(VectorApiAvailability.class);
  private static final String NAME = "jdk.incubator.vector";
  private static final boolean IS_USABLE = check();

  private VectorApiAvailability() {}

  /** Returns true if the module is present and the CPU has the instructions that kernels need. */
  public static boolean isUsable() {
    return IS_USABLE;
  }

  /** Returns true if the Vector API is usable and also fast at converting between lane types. */
  public static boolean isUsableForConversions() {
    return IS_USABLE && CpuFeatures.CONVERTS_LANES;
  }

  private static boolean check() {
    if ("false".equals(System.getProperty("sampo.simd"))) {
      return false; // scalar kernels are faster in a JVM without the optimizing compiler
    }
    if (!CpuFeatures.HAS_SIMD) {
      LOG.warn("The processor lacks SSE4, so vector search is many times slower");
      return false;
    }
    if (ModuleLayer.boot().findModule(NAME).isEmpty()) {
      LOG.warn("The JVM was started without --add-modules {}, so vector search is slow", NAME);
      return false;
    }
    return true;
  }
}
