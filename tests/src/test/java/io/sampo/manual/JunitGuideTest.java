package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the page about JUnit as a new user would: installs the artifacts from a copy of the
 * sources, and builds the page's project against them, outside the checkout and on Java 17.
 */
class JunitGuideTest {
  private static final Page PAGE = Page.read(Page.ROOT.resolve("docs/guides/junit.md"));
  private static final Pattern CLASS = Pattern.compile("(?m)^class (\\w+)");
  private static final Pattern VERSION = Pattern.compile("<version>(.+?)</version>");
  private static final int LIMIT_MINUTES = 45;

  /** Not the user's own repository. It is kept, so that libraries are downloaded only once. */
  private static final Path REPOSITORY = Page.ROOT.resolve("target/junit-repository");

  @TempDir Path folder;

  @Test
  void pageNamesThisVersion() throws IOException {
    assertThat(PAGE.blocks("xml").getFirst())
        .containsIgnoringWhitespaces("sampo-junit</artifactId><version>" + version() + "<");
  }

  @Test
  @Tag("long")
  void projectPassesOnJava17() throws Exception {
    var java17 = java17();
    var sources = Files.createDirectory(folder.resolve("sources"));
    run(Page.ROOT, "rm -rf '%s/io/sampo'".formatted(REPOSITORY));
    run(
        Page.ROOT,
        "git ls-files -zco --exclude-standard | tar -c --null -T - | tar -xC '%s'"
            .formatted(sources));
    run(sources, PAGE.blocks("sh").getFirst());

    assertInstalled("sources", "io/sampo/junit/Sampo.java");
    assertInstalled("javadoc", "io/sampo/junit/Sampo.html");

    var project = folder.resolve("project");
    var tests = Files.createDirectories(project.resolve("src/test/java"));
    Files.writeString(project.resolve("pom.xml"), PAGE.blocks("xml").getFirst());
    for (var example : PAGE.blocks("java")) {
      var name = CLASS.matcher(example).results().findFirst().orElseThrow().group(1);
      Files.writeString(tests.resolve(name + ".java"), example);
    }
    var output =
        run(
            project,
            "JAVA_HOME='%s' mvn -B -V -ntp test dependency:tree -Dsampo.cache='%s'"
                .formatted(java17, folder.resolve("cache")));

    assertThat(output)
        .contains("Java version: 17")
        .contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0")
        .as("sampo-junit brings only the server")
        .containsPattern("sampo-junit:.*\\R.*\\\\- io.sampo:sampo-server:.*\\R.* \\+- org.junit");
  }

  private static void assertInstalled(String classifier, String entry) throws IOException {
    var path =
        "io/sampo/sampo-junit/%1$s/sampo-junit-%1$s-%2$s.jar".formatted(version(), classifier);
    try (var jar = new ZipFile(REPOSITORY.resolve(path).toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName)).contains(entry);
    }
  }

  private static String version() throws IOException {
    var pom = Files.readString(Page.ROOT.resolve("pom.xml"));
    return VERSION.matcher(pom).results().findFirst().orElseThrow().group(1);
  }

  private static Path java17() throws IOException {
    var named = System.getenv("JAVA_HOME_17");
    if (named != null) {
      return Path.of(named);
    }
    try (var jdks = Files.list(Path.of("/usr/lib/jvm"))) {
      return jdks.filter(jdk -> jdk.getFileName().toString().matches(".*-17\\b.*"))
          .filter(jdk -> Files.exists(jdk.resolve("bin/javac")))
          .findFirst()
          .orElseThrow(() -> new AssertionError("Install a JDK 17, or point JAVA_HOME_17 to one"));
    }
  }

  private static String run(Path directory, String script) {
    return Program.of("bash", "-eo", "pipefail", "-c", script)
        .in(directory)
        .with("MAVEN_OPTS", "-Dmaven.repo.local=" + REPOSITORY)
        .within(Duration.ofMinutes(LIMIT_MINUTES))
        .succeed();
  }
}
