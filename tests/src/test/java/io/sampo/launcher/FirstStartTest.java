package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher and the build's scripts in an unbuilt tree, with mocks of Maven and the JVM. */
class FirstStartTest {
  private static final Path ROOT = SampoProcess.inTree("");

  @TempDir Path tree;

  @BeforeEach
  void createTree() throws IOException {
    for (var directory : List.of("bin", "node/src/main/build")) {
      try (var files = Files.list(ROOT.resolve(directory))) {
        for (var file : files.toList()) {
          write(directory + "/" + file.getFileName(), Files.readString(file));
        }
      }
    }
    write("steps", "");
    write("jdk/release", "JAVA_VERSION=\"25\"\n");
    mock("javac", "");
    mock(
        "mvn",
        """
        echo build >>steps
        echo '[INFO] Building sampo-storage 0.2.0    [2/8]'
        echo '[INFO] Copying resources'
        mkdir -p node/target/{jars,dist/lib}
        touch node/target/{jar-order,jars/library.jar,dist/lib/node.jar}
        [[ $* != *-Dsampo.aot=never* ]] || export SAMPO_AOT=never
        node/src/main/build/distribution "$PWD/node/target" node.jar
        """);
    mock(
        "java",
        """
        for option; do
          case $option in
            -XX:DumpLoadedClassList=* | -XX:SharedArchiveFile=*) touch "${option#*=}" ;;
            *.AotTrainingRun) echo "train ${!#}" >>steps; [[ ! -f training-fails ]] || exit 1 ;;
            -XX:AOTCache=*) cache=${option##*/} ;;
            *.Main) echo "started with ${cache:-no cache}" ;;
          esac
        done
        """);
  }

  @Test
  void showsProgressAndTrainsOnlyTheModeThatStartsFirst() throws IOException {
    assertThat(launch().output())
        .containsSubsequence("[2/8] compiling storage", "training", "started with alone.aot")
        .doesNotContain("Copying");
    assertThat(launch("--uri", "peer").output()).isEqualTo("started with alone.aot\n");
    assertThat(steps()).containsExactly("build", "train alone");
  }

  @Test
  void concurrentPeersBuildAndTrainOnce() throws Exception {
    Callable<LauncherRun> peer = () -> launch("--bootstrap", "peer");
    try (var executor = Executors.newCachedThreadPool()) {
      for (var run : executor.invokeAll(Collections.nCopies(3, peer))) {
        assertThat(run.get().output()).endsWith("started with cluster.aot\n");
      }
    }
    assertThat(steps()).containsExactly("build", "train cluster");
  }

  @Test
  void commandsAndStartsThatMustNotBuildDoNotTrain() throws IOException {
    assertThat(List.of(launch("--version"), launch("status"), launchWithBuild("never")))
        .allSatisfy(run -> assertThat(run.output()).endsWith("started with no cache\n"));
    assertThat(steps()).containsExactly("build");
  }

  @Test
  void startsWithoutRepeatingAFailedTraining() throws IOException {
    write("training-fails", "");

    assertThat(launch().output()).contains("no AOT cache was made", "started with no cache");
    assertThat(launch().output()).isEqualTo("started with no cache\n");
  }

  @Test
  void discardsTheCacheOfOlderJars() throws IOException {
    launch();
    setModified("node/target/dist/built", 1);
    setModified("node/target/dist/lib/alone.aot", 1);

    assertThat(launch("--uri", "peer").output()).endsWith("started with cluster.aot\n");
    assertThat(tree.resolve("node/target/dist/lib/alone.aot")).doesNotExist();
  }

  @Test
  void printsTheErrorOfAFailedBuild() throws IOException {
    mock("mvn", "echo '[ERROR] cannot find symbol'; exit 1");
    var run = launch();

    assertThat(run.exitCode()).isOne();
    assertThat(run.output()).contains("cannot find symbol", "the build failed");
  }

  @Test
  void aCheckedBuildDiscardsClassesThatWereNotAnalyzed() throws IOException {
    var files = List.of("main/Old.class", "main.checked", "main/New.class", "test/Any.class");
    for (var file : files) {
      write(file, "");
      setModified(file, files.indexOf(file));
    }
    LauncherRun.of(ROOT.resolve(".ci/discard-unchecked"), tree, Map.of(), "main", "test");

    assertThat(files)
        .filteredOn(file -> Files.exists(tree.resolve(file)))
        .containsExactly("main/Old.class", "main.checked");
  }

  private LauncherRun launch(String... arguments) throws IOException {
    return launchWithBuild("", arguments);
  }

  private LauncherRun launchWithBuild(String build, String... arguments) throws IOException {
    var jdk = tree.resolve("jdk").toString();
    var path = jdk + "/bin:" + System.getenv("PATH");
    var environment = Map.of("SAMPO_BUILD", build, "JAVA_HOME", jdk, "PATH", path);
    return LauncherRun.of(tree.resolve("bin/sampo"), tree, environment, arguments);
  }

  private List<String> steps() throws IOException {
    return Files.readAllLines(tree.resolve("steps"));
  }

  private void setModified(String file, long seconds) throws IOException {
    Files.setLastModifiedTime(tree.resolve(file), FileTime.fromMillis(seconds * 1000));
  }

  private void mock(String program, String script) throws IOException {
    write("jdk/bin/" + program, "#!/usr/bin/env bash\ncd \"${0%/*}/../..\"\n" + script);
  }

  private void write(String name, String text) throws IOException {
    var file = tree.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }
}
