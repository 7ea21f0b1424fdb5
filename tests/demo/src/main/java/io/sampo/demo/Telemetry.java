package io.sampo.demo;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;

/** The usage reports that DJL and ONNX Runtime send to outside hosts by default. */
final class Telemetry {
  private Telemetry() {}

  /** Switches the reports off, or throws. Must run before either library is loaded. */
  static void disable() {
    System.setProperty("ai.djl.offline", "true");
    System.setProperty("OPT_OUT_TRACKING", "true");
    // Selects the tokenizer library in the jar; that for a GPU would be downloaded.
    System.setProperty("RUST_FLAVOR", "cpu");
    // ONNX Runtime reads this in native code, before its Java API can be called.
    setNativeVariable("ORT_DISABLE_TELEMETRY", "1");
  }

  @SuppressWarnings("restricted") // Java has no API that changes the environment.
  private static void setNativeVariable(String name, String value) {
    var linker = Linker.nativeLinker();
    var setenv =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setenv"),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
    int status;
    try (var arena = Arena.ofConfined()) {
      status = (int) setenv.invokeExact(arena.allocateFrom(name), arena.allocateFrom(value), 1);
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot set " + name, e);
    }
    if (status != 0) {
      throw new IllegalStateException("Cannot set " + name);
    }
  }
}
