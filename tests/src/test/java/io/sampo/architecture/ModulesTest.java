package io.sampo.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Enforces the table of modules, so that a new dependency in a pom cannot change it unnoticed. */
class ModulesTest {
  /** A module's directory, a pattern of its packages, and the modules that it imports directly. */
  enum Part {
    RUNTIME("storage/runtime", "runtime"),
    MODEL("storage/model", "storage.(model|schema|payload|operation|hash|digest)"),
    IO("storage/io", "storage.(io|memory|system)", RUNTIME, MODEL),
    KEYVALUE("storage/keyvalue", "storage.keyvalue", IO),
    WAL("storage/wal", "storage.journal", KEYVALUE),
    ENGINE("storage/engine", "storage", IO),
    QDRANT("storage/qdrant", "storage.qdrant", ENGINE),
    SHARD("shard-actors", "shard", ENGINE, WAL),
    TRANSFER("transfer-fsm", "transfer", SHARD),
    API("actors/api", "cluster.api", TRANSFER),
    SOCKET("actors/socket", "cluster.socket", RUNTIME, MODEL),
    WIRE("actors/wire", "cluster.wire", IO),
    RAFT("actors/raft", "cluster.raft", KEYVALUE),
    CONTROL("actors/control", "cluster.control", API, WIRE, RAFT),
    DATA("actors/data", "cluster.data", CONTROL),
    PLACEMENT("actors/placement", "cluster.placement", DATA),
    BACKUP("actors/backup", "cluster.backup", DATA, QDRANT),
    STANDBY("actors/standby", "cluster.standby", DATA),
    INFERENCE("actors/inference", "cluster.inference", DATA),
    MONITORING("actors/monitoring", "cluster.monitoring", DATA),
    PEER("actors/peer", "cluster.peer", PLACEMENT, BACKUP, STANDBY, INFERENCE, MONITORING),
    HTTP("http", "http", API, SOCKET, QDRANT),
    GRPC("grpc", "grpc", API, SOCKET),
    NETWORK("node/network", "node.network", RUNTIME, MODEL),
    CLI("node/cli", "node.cli", NETWORK, BACKUP, HTTP),
    NODE("node", "node", PEER, HTTP, GRPC, CLI),
    JUNIT("node/junit", "junit");

    private final String directory;
    private final Pattern prefix;
    private final Part[] imports;

    Part(String directory, String packages, Part... imports) {
      this.directory = directory;
      this.prefix = Pattern.compile(("io.sampo." + packages + ".").replace(".", "\\."));
      this.imports = imports;
    }

    static Part of(String className) {
      return Arrays.stream(values())
          .filter(part -> part.prefix.matcher(className).lookingAt())
          .max(Comparator.comparingInt(part -> part.prefix.pattern().length()))
          .orElseThrow(() -> new AssertionError(className + " is in no module"));
    }

    boolean sees(Part other) {
      return this == other || Arrays.stream(imports).anyMatch(part -> part.sees(other));
    }
  }

  static final Set<Part> FEATURES = EnumSet.range(Part.PLACEMENT, Part.MONITORING);

  @ParameterizedTest
  @EnumSource
  void importsOnlyWhatTheTableAllows(Part part) {
    var members = ProductClasses.ALL.stream().filter(type -> partOf(type) == part).toList();

    assertThat(members).isNotEmpty();
    assertThat(members.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
        .filteredOn(dependency -> ProductClasses.ALL.contain(target(dependency).getName()))
        .filteredOn(dependency -> !part.sees(partOf(target(dependency))))
        .map(Dependency::getDescription)
        .isEmpty();
  }

  @Test
  void eachClassIsInTheDirectoryOfItsModule() {
    for (var file : Sources.ofProduct()) {
      var path = Sources.root().relativize(file).toString().split("/src/main/java/");
      assertThat(path[0]).as("%s", file).isEqualTo(Part.of(path[1].replace('/', '.')).directory);
    }
  }

  @Test
  void runtimeNeedsOnlyTheJdkJacksonAndLogging() {
    classes()
        .that()
        .resideInAPackage("io.sampo.runtime..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.sampo.runtime..",
            "java..",
            "com.fasterxml.jackson..",
            "org.slf4j..",
            "org.jspecify..")
        .check(ProductClasses.ALL);
  }

  /** The extension runs in the JVM of a user's tests, beside any version of any library. */
  @Test
  void theExtensionNeedsOnlyTheJdkAndJunit() {
    classes()
        .that()
        .resideInAPackage("io.sampo.junit..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("io.sampo.junit..", "java..", "org.junit..", "org.jspecify..")
        .check(ProductClasses.ALL);
  }

  /** {@code ConfigCommand} is a command itself, which lives beside the settings that it checks. */
  @Test
  void theServerUsesTheCommandsOnlyToStartThem() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.sampo.node.cli..")
        .and()
        .haveNameNotMatching("io.sampo.node.(Main|CommandLineParser|ConfigCommand)\\b.*")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.sampo.node.cli..")
        .check(ProductClasses.ALL);
  }

  /** The Enforcer checks the poms. A module could still import what it inherits from another. */
  @ParameterizedTest
  @CsvSource({
    "io.microraft, RAFT",
    "software.amazon.awssdk, BACKUP",
    "com.azure, BACKUP",
    "com.google.api.services, BACKUP",
    "com.google.auth, BACKUP",
    "dev.hardwood, CLI"
  })
  void aConfinedLibraryHasOneUser(String library, Part user) {
    assertThat(ProductClasses.ALL)
        .filteredOn(type ->
            type.getDirectDependenciesFromSelf().stream()
                .anyMatch(dependency -> target(dependency).getName().startsWith(library)))
        .extracting(ModulesTest::partOf)
        .containsOnly(user);
  }

  @Test
  void noTwoClassesShareAName() {
    var byName = Sources.ofProduct().stream().collect(groupingBy(Path::getFileName));
    byName.remove(Path.of("package-info.java"));

    assertThat(byName.values()).filteredOn(files -> files.size() > 1).isEmpty();
  }

  static Part partOf(JavaClass type) {
    return Part.of(type.getName());
  }

  private static JavaClass target(Dependency dependency) {
    return dependency.getTargetClass().getBaseComponentType();
  }
}
