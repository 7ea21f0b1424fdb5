package io.sampo.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameEndingWith;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import io.sampo.runtime.Backoff;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.FileWriter;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** Enforces what packages may depend on. {@link ModulesTest} does the same for modules. */
class ArchitectureTest {
  private static final String[] PURE = {
    "io.sampo..model..", "io.sampo..core..", "io.sampo..port..", "io.sampo..ring.."
  };

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.sampo.(**)").should().beFreeOfCycles().check(ProductClasses.ALL);
  }

  @Test
  void storageAndPureCodeKnowNoActors() {
    noClasses()
        .that(
            resideInAPackage("io.sampo.storage..")
                .and(not(resideInAPackage("io.sampo.storage.journal..")))
                .or(resideInAnyPackage(PURE)))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.apache.pekko..", "scala..")
        .check(ProductClasses.ALL);
  }

  @Test
  void modelAndCoreKnowOnlyValues() {
    classes()
        .that()
        .resideInAnyPackage("io.sampo..model..", "io.sampo..core..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                    "java.lang..",
                    "java.util..",
                    "java.time..",
                    "java.math..",
                    "java.nio",
                    "java.nio.charset..",
                    "org.jspecify..",
                    "io.sampo..model..",
                    "io.sampo..core..",
                    "io.sampo.storage.schema..",
                    // The storage engine's API: replica logic makes decisions about views but holds
                    // none.
                    "io.sampo.storage.shard")
                .or(belongToAnyOf(Backoff.class))
                .or(primitivesAndArrays()))
        .check(ProductClasses.ALL);
  }

  @Test
  void modelHoldsDataOnly() {
    classes()
        .that()
        .resideInAPackage("io.sampo..model..")
        .and()
        .areTopLevelClasses()
        .and()
        .areNotAssignableTo(Throwable.class)
        .and()
        .doNotHaveSimpleName("package-info")
        .should()
        .beRecords()
        .orShould()
        .beEnums()
        .orShould()
        .beInterfaces()
        .check(ProductClasses.ALL);
  }

  @Test
  void filesAreTouchedInFewPlaces() {
    noClasses()
        .that(
            not(
                resideInAnyPackage(
                    "io.sampo.storage.io..",
                    "io.sampo.storage.journal..",
                    "io.sampo.cluster.raft..",
                    "io.sampo.junit..",
                    "io.sampo.node..")))
        .should()
        .dependOnClassesThat(
            belongToAnyOf(
                Files.class,
                FileChannel.class,
                AsynchronousFileChannel.class,
                RandomAccessFile.class,
                FileInputStream.class,
                FileOutputStream.class,
                FileReader.class,
                FileWriter.class))
        .check(ProductClasses.ALL);
  }

  @Test
  void wallClockAndRandomnessAreInjectedThroughPorts() {
    noClasses()
        // Pekko instantiates the journal plugin, so ports cannot be injected into it.
        .that(
            not(
                resideInAnyPackage(
                    "io.sampo.node..", "io.sampo.junit", "io.sampo.storage.journal")))
        .should(
            callMethodWhere(
                describe(
                    "reads the time of day or draws a random number",
                    ArchitectureTest::isTimeOrChance)))
        .check(ProductClasses.ALL);
  }

  @Test
  void pureCodeMeasuresNoTime() {
    noClasses()
        .that(resideInAnyPackage(PURE))
        .should()
        .callMethod(System.class, "nanoTime")
        .check(ProductClasses.ALL);
  }

  /**
   * A single heap segment passed to a SIMD kernel permanently slows down all kernels in the JVM.
   */
  @Test
  void noMemorySegmentIsOnTheHeap() {
    noClasses()
        .should(
            callMethodWhere(
                describe(
                    "makes a segment of an array or a buffer",
                    call ->
                        call.getTargetOwner().isEquivalentTo(MemorySegment.class)
                            && call.getName().matches("ofArray|ofBuffer"))))
        .check(ProductClasses.ALL);
  }

  @Test
  void protobufStaysAtTheWire() {
    noClasses()
        .that(not(resideInAnyPackage("io.sampo.grpc..", "io.sampo..wire..")))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.google.protobuf..", "io.qdrant..", "io.grpc..")
        .check(ProductClasses.ALL);
  }

  @Test
  void libraryConfigurationIsComposedInOnePlace() {
    noClasses()
        .that(
            not(
                resideInAnyPackage(
                    "io.sampo.node.config..",
                    "io.sampo.storage.journal..",
                    "io.sampo.cluster.control.journal..",
                    "io.sampo.cluster.data.hosting"))) // looks a journal up, by an empty
        // configuration
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.typesafe.config..")
        .check(ProductClasses.ALL);
  }

  /** Code that records a metric does so through an object or interface of its own module. */
  @Test
  void instrumentsAreHeldByFewClasses() {
    noClasses()
        .that(not(resideInAPackage("io.sampo.node..").or(simpleNameEndingWith("Metrics"))))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("kamon..")
        .check(ProductClasses.ALL);
  }

  private static boolean isTimeOrChance(JavaMethodCall call) {
    var owner = call.getTargetOwner();
    var name = call.getName();
    return (owner.isEquivalentTo(Instant.class) && name.equals("now"))
        || (owner.isEquivalentTo(System.class) && name.equals("currentTimeMillis"))
        || (owner.isEquivalentTo(Clock.class) && name.startsWith("system"))
        || (owner.isEquivalentTo(UUID.class) && name.equals("randomUUID"))
        || (owner.isEquivalentTo(Math.class) && name.equals("random"))
        || Set.of(ThreadLocalRandom.class, Random.class, SplittableRandom.class).stream()
            .anyMatch(owner::isEquivalentTo);
  }

  private static DescribedPredicate<JavaClass> primitivesAndArrays() {
    return describe(
        "primitives and arrays",
        type ->
            type.isPrimitive() || (type.isArray() && type.getBaseComponentType().isPrimitive()));
  }
}
