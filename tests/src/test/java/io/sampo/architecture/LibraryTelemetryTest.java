package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the sample programs switch off their libraries' telemetry. Runs no such library. */
class LibraryTelemetryTest {
  private static final Path DEMO = Sources.root().resolve("tests/demo/src/main/java/io/sampo/demo");
  private static final Path CLIENTS = Sources.root().resolve("tests/clients/python");

  @Test
  void demoDisablesTelemetryWithoutItsScript(@TempDir Path folder) throws Exception {
    assertThat(Sources.read(DEMO.resolve("Demo.java")))
        .containsIgnoringWhitespaces("class Demo { static { Telemetry.disable(); }");
    var probe =
        """
        class Telemetry {
          public static void main(String[] arguments) throws Exception {
            disable();
            System.out.println(System.getProperty("ai.djl.offline"));
            System.out.println(System.getProperty("OPT_OUT_TRACKING"));
            new ProcessBuilder("printenv", "ORT_DISABLE_TELEMETRY").inheritIO().start().waitFor();
          }
        """;
    var source = Sources.read(DEMO.resolve("Telemetry.java")).replace("class Telemetry {", probe);
    var command =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            Files.writeString(
                    folder.resolve("Telemetry.java"), source.replaceFirst("package .*", ""))
                .toString());
    command.environment().put("ORT_DISABLE_TELEMETRY", "0");

    try (var output = command.redirectErrorStream(true).start().inputReader()) {
      assertThat(output.lines()).endsWith("true", "true", "1");
    }
  }

  @Test
  void pythonClientsDisableTelemetryBeforeOtherImports() {
    assertThat(Sources.read(CLIENTS.resolve("no_telemetry.py")))
        .contains("HAYSTACK_TELEMETRY_ENABLED=\"false\"");
    assertThat(Sources.files(CLIENTS))
        .filteredOn(file -> file.toString().endsWith(".py"))
        .map(file ->
            Sources.read(file).lines().filter(line -> line.matches("(import|from) .*")).toList())
        .filteredOn(imports -> imports.toString().contains("qdrant"))
        .isNotEmpty()
        .allSatisfy(imports -> assertThat(imports.getFirst()).startsWith("import no_telemetry"));
  }
}
