package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.sampo.transfer.actor.TransferActor;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the design card's table in {@code docs/INTERNALS.md} against the compiled classes. */
class DesignCardTest {
  private static final String INTERNALS = Sources.read(Sources.root().resolve("docs/INTERNALS.md"));
  private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z]\\w+)`");
  private static final Map<String, List<JavaClass>> ROWS = readTable();

  private static Map<String, List<JavaClass>> readTable() {
    var rows = new HashMap<String, List<JavaClass>>();
    INTERNALS
        .substring(INTERNALS.indexOf("| The card |"))
        .lines()
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> line.split("\\|"))
        .forEach(cells ->
            rows.put(
                cells[1].strip(),
                CLASS_NAME.matcher(cells[2]).results().map(it -> find(it.group(1))).toList()));
    return rows;
  }

  private static JavaClass find(String name) {
    return ProductClasses.ALL.stream()
        .filter(type -> type.isTopLevelClass() && type.getSimpleName().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the design card names an unknown class: " + name));
  }

  private static List<JavaClass> row(String card) {
    return Objects.requireNonNull(ROWS.get(card), card);
  }

  private static Stream<String> dependencies(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream().map(it -> it.getTargetClass().getName());
  }

  @ParameterizedTest
  @CsvSource({
    "The coordinator is a cluster singleton, org.apache.pekko.cluster.typed.ClusterSingleton",
    "It event-sources metadata through Raft, io.microraft.",
    "It spawns a child actor per transfer, org.apache.pekko.actor.typed.javadsl.ActorContext",
    "Pekko Cluster, org.apache.pekko.cluster.",
    "Pekko Cluster Sharding, org.apache.pekko.cluster.sharding.",
    "Pekko Persistence, org.apache.pekko.persistence.journal.",
    "Pekko HTTP, org.apache.pekko.http.",
    "Pekko gRPC, org.apache.pekko.grpc.",
    "Jackson, com.fasterxml.jackson.",
    "LevelDB JNI, org.fusesource.leveldbjni.",
    "Kamon, kamon.",
    "OpenTelemetry SDK, io.opentelemetry."
  })
  void theListedClassesUseTheLibrary(String card, String prefix) {
    assertThat(row(card).stream().flatMap(DesignCardTest::dependencies))
        .anyMatch(name -> name.startsWith(prefix));
  }

  @Test
  void testsRunOnTheCardsJUnitVersion() {
    assertThat(INTERNALS).contains("All tests use JUnit 5.");
    assertThat(Test.class.getPackage().getImplementationVersion()).startsWith("5.");
  }

  @Test
  void replicasAndTheCoordinatorArePersistentActors() {
    assertThat(
            List.of(
                row("Every shard replica is a persistent actor").getFirst(),
                row("It event-sources metadata through Raft").getFirst()))
        .allMatch(type -> type.isAssignableTo(EventSourcedBehavior.class));
  }

  @Test
  void theReplicaFsmHasTheCardsStatesAndReshardingUsesItsOwn() {
    var classes = row("Its FSM has the states Active, Partial, Recovery, Resharding and Dead");
    var states = classes.getFirst();

    assertThat(states.getFields())
        .map(field -> field.getName())
        .contains("ACTIVE", "PARTIAL", "RECOVERY", "RESHARDING", "DEAD");
    assertThat(classes.getLast().getFieldAccessesFromSelf())
        .filteredOn(access -> access.getTargetOwner().equals(states))
        .map(access -> access.getName())
        .contains("RESHARDING", "RESHARDING_SCALE_DOWN");
  }

  @Test
  void everyTransferMethodHasItsOwnActorClass() {
    var actors = row("There is one actor class per transfer method");

    assertThat(actors).allMatch(type -> type.isAssignableTo(TransferActor.class));
    assertThat(actors)
        .map(JavaClass::getSimpleName)
        .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(TransferMethod.values())
                .map(method -> method.name().replace("_", "") + "Actor")
                .toList());
  }

  @Test
  void readsAndWritesDoNotDependOnTheSupervisor() {
    var sharding = row("Pekko Cluster Sharding");

    assertThat(sharding.stream().flatMap(type -> type.getDirectDependenciesToSelf().stream()))
        .map(dependency -> dependency.getOriginClass().getPackageName())
        .isNotEmpty()
        .noneMatch(name -> name.startsWith("io.sampo.cluster.data."));
  }

  @ParameterizedTest
  @CsvSource({"docs/INTERNALS.md", "docs/contributing/node.md", "docs/contributing/data.md"})
  void everyClassThatTheDocumentNamesExists(String document) {
    var text = Sources.read(Sources.root().resolve(document));
    var known = new ArrayList<>(List.of("SHA256SUMS"));
    Sources.all().forEach(file -> known.add(file.getFileName().toString().replace(".java", "")));

    assertThat(CLASS_NAME.matcher(text).results().map(it -> it.group(1))).isSubsetOf(known);
  }
}
