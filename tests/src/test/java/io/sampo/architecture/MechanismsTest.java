package io.sampo.architecture;

import static com.tngtech.archunit.core.domain.JavaModifier.ABSTRACT;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.STATIC;
import static io.sampo.architecture.ModulesTest.FEATURES;
import static io.sampo.architecture.ModulesTest.partOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaFieldAccess.AccessType;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaParameterizedType;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.salvage.SalvageContext;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each recurring job has one mechanism, and that nothing goes around it. */
class MechanismsTest {
  private static final int MAX_POINTS_METHODS = 4;
  private static final int MAX_REPLICA_METHODS = 15;

  /** A variable or accessor that is named like a pause between attempts. Constants do not grow. */
  private static final String PAUSE =
      "(?:\\w+\\.)*(?:\\w*(?:[pP]ause|[dD]elay|[bB]ackoff|[wW]ait|[sS]leep)\\w*|seconds|millis|nanos)(?:\\(\\))?";

  private static final Pattern DOUBLED_PAUSE =
      Pattern.compile(
          "\\b2L? \\* %1$s(?![\\w.(])|\\b%1$s(?: \\*=? 2L?\\b(?! /)| <<=? [a-z1]|\\.multipliedBy\\((?:2|1L? <<))"
                  .formatted(PAUSE)
              + "|(?:<< |pow\\(2, )(?:Math\\.min\\()?\\(?(?:attempt|failure|retries|tries)");

  @Test
  void delaysGoThroughAnInjectedScheduler() {
    assertThat(callers(CompletableFuture.class, "delayedExecutor"))
        .filteredOn(MechanismsTest::isInCluster)
        .isEmpty();
    assertThat(users(SystemScheduler.class)).filteredOn(MechanismsTest::isInCluster).isEmpty();
  }

  /** Timers run on the common pool, which has a single thread on two cores. */
  @Test
  void onlyTasksThatNeverBlockUseTheCommonPool() {
    var users =
        ProductClasses.ALL.stream()
            .flatMap(type -> type.getMethodCallsFromSelf().stream())
            .filter(call -> call.getTargetOwner().isAssignableTo(CompletionStage.class))
            .filter(call -> call.getName().endsWith("Async"))
            .filter(call ->
                call.getTarget().getRawParameterTypes().stream()
                    .noneMatch(type -> type.isEquivalentTo(Executor.class)))
            .map(call -> topLevel(call.getOriginOwner()).getSimpleName());

    assertThat(users)
        .containsOnly("HashingCopier", "MemoryBudget", "PendingRequests", "ResponseMemoryReleaser");
  }

  @Test
  void retriesShareOneBackoff() {
    var doublings =
        Sources.ofProduct().stream()
            .filter(file -> !file.endsWith("Backoff.java"))
            .flatMap(file ->
                Sources.code(file)
                    .lines()
                    .filter(line -> line.contains("2") || line.contains("<<"))
                    .filter(DOUBLED_PAUSE.asPredicate())
                    .map(line -> file.getFileName() + ": " + line.strip()));

    assertThat(doublings).as("pauses that grow without Backoff").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seconds = Math.clamp(2 * seconds, 1, MAX_SECONDS);",
        "Math.min(2 * backoff.delayRuns, MAX_BACKOFF_RUNS)",
        "Math.min(2 * attempt.lastPauseNanos(), limit)",
        "delayMillis *= 2;",
        "pause = pause.multipliedBy(2);",
        "FIRST_MILLIS << failures",
        "Math.pow(2, attempt)"
      })
  void aHandWrittenBackoffIsRecognized(String code) {
    assertThat(code).containsPattern(DOUBLED_PAUSE);
  }

  @Test
  void pointsHaveOneMethodPerKindOfCall() {
    assertThat(ProductClasses.ALL.get(PointsApi.class).getMethods())
        .hasSizeLessThanOrEqualTo(MAX_POINTS_METHODS)
        .allMatch(method -> method.getModifiers().contains(ABSTRACT));
  }

  @Test
  void eachAdmissionStepHasOneConcern() {
    var users =
        Stream.of(StrictMode.class, InferenceApi.class, NodeQuotaEnforcer.class)
            .flatMap(concern -> users(concern).stream());

    assertThat(users)
        .filteredOn(type -> type.getPackageName().equals("io.sampo.cluster.data.admission"))
        .isNotEmpty()
        .doesNotHaveDuplicates();
  }

  @Test
  void peersAreCalledThroughTypedCallsOrTheShardProtocol() {
    assertThat(callers(PeerNetwork.class, "ask.*|onRequest"))
        .map(JavaClass::getPackageName)
        .isNotEmpty()
        .allMatch(name -> name.matches("io.sampo.cluster.(wire|data.remote.*)"));
  }

  @Test
  void restoresForksAndArchivesHaveTheirOwnCalls() {
    var calls = ProductClasses.ALL.get("io.sampo.cluster.backup.incremental.BackupCalls");

    assertThat(calls.getModifiers()).doesNotContain(PUBLIC);
  }

  /** The control plane hosts the jobs of features. The balancer is a cluster singleton. */
  @Test
  void theBalancerIsTheOnlyActorOfAFeature() {
    assertThat(ProductClasses.ALL)
        .filteredOn(type -> FEATURES.contains(partOf(type)))
        .filteredOn(type ->
            type.getDirectDependenciesFromSelf().stream()
                .anyMatch(it -> it.getTargetClass().getSimpleName().matches(".*Behaviors?")))
        .extracting(JavaClass::getSimpleName)
        .containsExactly("BalancerActor");
  }

  @Test
  void featuresNeitherSleepNorPark() {
    assertThat(
            Stream.of(
                    callers(Thread.class, "sleep"),
                    callers(TimeUnit.class, "sleep"),
                    callers(LockSupport.class, "park.*"))
                .flatMap(List::stream))
        .noneMatch(type -> FEATURES.contains(partOf(type)));
  }

  /**
   * Elsewhere on a peer, only scratch folders and files beside the shards are deleted or renamed.
   */
  @Test
  void onlyTheCustodianDeletesReplacesOrAdoptsAShardsFolder() {
    var knowers =
        Stream.of(ShardFolders.class, LocalReplicaAssignment.class, SalvageContext.class)
            .flatMap(type -> users(type).stream())
            .map(JavaClass::getSimpleName)
            .collect(Collectors.toSet());
    assertThat(
            Stream.of(
                    callers(Disk.class, "delete"),
                    callers(ImmutableFileOperations.class, "rename|publish|deleteIfEmpty"))
                .flatMap(List::stream))
        .map(JavaClass::getSimpleName)
        .filteredOn(knowers::contains)
        .containsOnly(
            "CopyStore",
            "CopyRecords", // twins
            "LegacyMarkers", // markers
            "ReplicaCopies", // scratch folders
            "CollectionFolderMigration", // renames in place
            "PeerVolume"); // raft/
    assertThat(callers(ShardSnapshotInstaller.class, "adopt|replace|rewind"))
        .map(JavaClass::getSimpleName)
        .isSubsetOf("CopyStore", "ShardSnapshotInstaller");
    assertThat(ProductClasses.ALL.get("io.sampo.cluster.data.custody.CopyStore").getMethods())
        .filteredOn(method -> method.getName().matches("delete|setAside|move"))
        .flatMap(JavaMethod::getCallsOfSelf)
        .map(call -> topLevel(call.getOriginOwner()).getSimpleName())
        .containsOnly("CopyStore", "Disposer");
  }

  /** A function that is set after construction hides a dependency from all other rules. */
  @Test
  void noHookIsSetAfterConstruction() {
    var fields = ProductClasses.ALL.stream().flatMap(type -> type.getFields().stream()).toList();

    assertThat(
            fields.stream()
                .filter(field -> isFunction(field.getRawType()))
                .flatMap(field -> field.getAccessesToSelf().stream()))
        .filteredOn(access -> access.getAccessType() == AccessType.SET)
        .filteredOn(access -> access.getOrigin() instanceof JavaMethod)
        .filteredOn(access -> access.getOrigin().getModifiers().contains(PUBLIC))
        .filteredOn(access ->
            access.getOrigin().getRawParameterTypes().stream().anyMatch(MechanismsTest::isFunction))
        .isEmpty();
    assertThat(fields)
        .filteredOn(field -> field.getRawType().isEquivalentTo(AtomicReference.class))
        .noneMatch(field ->
            field.getType() instanceof JavaParameterizedType holder
                && isFunction(holder.getActualTypeArguments().getFirst().toErasure()));
  }

  /** The stores are in modules below the engine, so each has its migration beside it. */
  @Test
  void oldDataAreMigratedOnlyWhereTheyAreOpened() {
    var migrations =
        ProductClasses.ALL.stream()
            .filter(type ->
                type.getPackageName().equals("io.sampo.storage.upgrade")
                    || type.getSimpleName().startsWith("LocalizedName"))
            .toList();

    assertThat(migrations.stream().flatMap(type -> type.getDirectDependenciesToSelf().stream()))
        .map(dependency -> topLevel(dependency.getOriginClass()))
        .filteredOn(type -> !migrations.contains(type))
        .map(JavaClass::getSimpleName)
        .containsOnly("ShardOpener", "ClosedShard", "Journal", "LevelDbStore");
  }

  @Test
  void theInterfacesOfAReplicaAreSmall() {
    assertThat(ProductClasses.ALL)
        .filteredOn(type -> type.getPackageName().equals("io.sampo.shard.handle"))
        .filteredOn(JavaClass::isInterface)
        .isNotEmpty()
        .allSatisfy(type ->
            assertThat(type.getAllMethods())
                .as(type.getName())
                .filteredOn(method -> method.getOwner().isInterface())
                .filteredOn(method -> !method.getModifiers().contains(STATIC))
                .hasSizeLessThanOrEqualTo(MAX_REPLICA_METHODS));
  }

  private static boolean isFunction(JavaClass type) {
    return type.getPackageName().equals("java.util.function")
        || type.isEquivalentTo(Runnable.class)
        || type.isAnnotatedWith(FunctionalInterface.class);
  }

  private static boolean isInCluster(JavaClass type) {
    return type.getName().matches("io.sampo.(shard|transfer|cluster).*");
  }

  /** Returns the other top-level classes that depend on a class. */
  private static List<JavaClass> users(Class<?> used) {
    return ProductClasses.ALL.get(used).getDirectDependenciesToSelf().stream()
        .map(dependency -> topLevel(dependency.getOriginClass()))
        .filter(type -> !type.isEquivalentTo(used))
        .distinct()
        .toList();
  }

  /** Returns the top-level classes that call or refer to a method whose name matches. */
  private static List<JavaClass> callers(Class<?> owner, String methods) {
    return ProductClasses.ALL.stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(
            call -> call.getTargetOwner().isEquivalentTo(owner) && call.getName().matches(methods))
        .map(JavaAccess::getOriginOwner)
        .map(MechanismsTest::topLevel)
        .distinct()
        .toList();
  }

  private static JavaClass topLevel(JavaClass type) {
    return type.getEnclosingClass().map(MechanismsTest::topLevel).orElse(type);
  }
}
