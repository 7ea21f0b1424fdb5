package io.sampo.storage.quantization;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the kernels on other CPU types, simulated by JVM flags, with the launcher's JVM options.
 */
class ProcessorFlagsTest {
  private static final String JDK = System.getProperty("java.home");

  /** 128-bit vectors, as on Graviton, Ampere and Apple processors. */
  @Test
  void simdKernelsServeWith128BitsAndAllocateNothing() throws Exception {
    assertThat(probe("-XX:MaxVectorSize=16"))
        .containsExactly(
            "uses AdaptiveDistanceKernels",
            "uses VectorApiSignKernels",
            "uses VectorApiQuantizedKernels",
            "cosine " + KernelProbe.normalisedHash());
  }

  @Test
  @Tag("extended")
  @EnabledOnOs(architectures = {"amd64", "x86_64"})
  void simdKernelsWithAvx2AllocateNothing() throws Exception {
    assertThat(probe("-XX:UseAVX=2")).isNotEmpty().noneMatch(line -> line.startsWith("fails"));
  }

  /** The virtual processor {@code x86-64-v2}, which has no FMA. */
  @ParameterizedTest
  @CsvSource("-XX:UseAVX=0, AdaptiveDistanceKernels")
  @EnabledOnOs(architectures = {"amd64", "x86_64"})
  void kernelsWithoutAvxAllocateNothing(String flags, String floatKernels) throws Exception {
    assertThat(probe(flags))
        .containsExactly(
            "uses " + floatKernels,
            "uses NonSimdBinaryKernels",
            "uses NonSimdQuantizedKernels",
            "cosine " + KernelProbe.normalisedHash());
  }

  /** The virtual processor {@code kvm64}. */
  @ParameterizedTest
  @Tag("long")
  @CsvSource("-XX:UseAVX=0 -XX:UseSSE=3, ScalarKernels")
  @EnabledOnOs(architectures = {"amd64", "x86_64"})
  void kernelsWithoutSse4AllocateNothing(String flags, String floatKernels) throws Exception {
    kernelsWithoutAvxAllocateNothing(flags, floatKernels);
  }

  /** Since JDK 27, the JVM itself checks that the processor can run the cached code. */
  @Test
  @EnabledForJreRange(maxVersion = 26)
  void theAotCacheHoldsNoMachineCode() throws Exception {
    assertThat(java(List.of("-XX:+PrintFlagsFinal", "-version")))
        .filteredOn(line -> line.matches(".* AOT(Adapter|Stub)Caching .*"))
        .hasSize(2)
        .allMatch(line -> line.contains("= false") && line.contains("command line"));
  }

  private static List<String> probe(String flags) throws IOException, InterruptedException {
    var arguments =
        new ArrayList<>(
            List.of(
                "-Xbatch",
                "-XX:Tier4InvocationThreshold=2000",
                "-XX:Tier4MinInvocationThreshold=600",
                "-XX:Tier4CompileThreshold=5000"));
    arguments.addAll(List.of(flags.split(" ", -1)));
    arguments.addAll(
        List.of("-cp", System.getProperty("java.class.path"), KernelProbe.class.getName()));
    return java(arguments).stream().filter(line -> line.matches("(uses|cosine|fails) .*")).toList();
  }

  private static List<String> java(List<String> arguments)
      throws IOException, InterruptedException {
    // The script also reads the list of the distribution's jars, which does not exist yet.
    var script =
        "jdk=$1 lib=none; . $0 2>/dev/null; shift; exec \"$jdk/bin/java\" \"${jvm_options[@]}\" \"$@\"";
    var command = new ArrayList<>(List.of("bash", "-c", script, "../../bin/jvm", JDK));
    command.addAll(arguments);
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }
}
