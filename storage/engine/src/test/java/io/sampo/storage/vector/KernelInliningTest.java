package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the launcher forces inlining of kernel helpers: a SIMD vector passed to a non-inlined
 * method is allocated on every call.
 */
class KernelInliningTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "vector.VectorApiKernels",
        "quantization.VectorApiSignKernels",
        "quantization.VectorApiQuantizedKernels"
      })
  void theLauncherNamesAllHelpersThatPassVectors(String name) throws Exception {
    var kernels = Class.forName("io.sampo.storage." + name);
    var helpers =
        Stream.of(kernels.getDeclaredMethods())
            .filter(
                method -> method.toString().matches(".*jdk\\.incubator\\.vector\\.\\w+Vector\\b.*"))
            .map(Method::getName)
            .distinct()
            .sorted()
            .collect(Collectors.joining(","));
    assertThat(Files.readString(Path.of("../../bin/jvm")))
        .contains("inline,*%s::'{%s}".formatted(kernels.getSimpleName(), helpers));
  }

  /**
   * In JDK 27, {@code reinterpretAsInts} and its siblings make a virtual call that all kernels
   * share. For some mixes of kernels, the compiler then allocates each result. {@code
   * reinterpretShape} makes no such call.
   */
  @Test
  void kernelsReinterpretVectorsOnlyByShape() throws IOException {
    try (var files = Files.walk(Path.of("src/main/java"))) {
      assertThat(files.filter(file -> file.toString().contains("VectorApi")))
          .isNotEmpty()
          .allSatisfy(
              file -> assertThat(file).content().doesNotContain(".reinterpretAs", ".viewAs"));
    }
  }
}
