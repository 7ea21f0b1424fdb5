package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/jdk}. It asks for a tool that only the test's JDK has, to hide all others. */
class JdkSearchTest {
  @TempDir Path folder;

  @Test
  void findsTheJdkBehindAShim() throws IOException {
    var jdk = installBehindShim("25.0.1");

    assertThat(search()).isEqualTo(jdk.toString());
  }

  @Test
  void passesOverAnOlderJdkBehindAShim() throws IOException {
    installBehindShim("21.0.4");

    assertThat(search()).contains("needs a JDK 25 or newer");
  }

  @Test
  void saysWhatIsMissingIfTheShimFails() throws IOException {
    script(folder.resolve("shims/java"), "echo 'No version is set' >&2; exit 126");

    assertThat(search()).contains("needs a JDK 25 or newer");
  }

  private Path installBehindShim(String version) throws IOException {
    var jdk = folder.resolve("my installs/java");
    script(jdk.resolve("bin/java"), "echo '    java.home = " + jdk + "' >&2");
    script(jdk.resolve("bin/rare-tool"), "");
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    script(folder.resolve("shims/java"), "exec '" + jdk + "/bin/java' \"$@\"");
    return jdk;
  }

  private static void script(Path file, String command) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + command + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private String search() {
    var script = "PATH=$1:$PATH; . \"$2\"; find_jdk rare-tool; echo \"$jdk\"";
    var arguments = List.of(folder.resolve("shims"), SampoProcess.inTree("bin/jdk"));
    return Program.of("bash", "-euo", "pipefail", "-c", script, "-", arguments)
        .run()
        .output()
        .strip();
  }
}
