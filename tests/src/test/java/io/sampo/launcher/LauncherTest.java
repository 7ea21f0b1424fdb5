package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import io.sampo.harness.Website;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 3, unit = TimeUnit.MINUTES)
class LauncherTest {
  private static final Map<String, String> AS_BUILT = Map.of("SAMPO_BUILD", "never");
  private static final Pattern VERSION = Pattern.compile("(?m)^sampo \\d+\\.\\d+\\.\\d+ ");
  private static final int BATCH = 10_000;

  @TempDir private static Path sharedFolder;
  @AutoClose private static SampoProcess shared;

  @TempDir Path folder;

  @BeforeAll
  static void prepare() {
    shared =
        SampoProcess.prepared(
            sharedFolder,
            Map.of(
                "SAMPO_BUILD",
                "never",
                "JAVA_OPTS",
                "-XX:TieredStopAtLevel=1",
                "SAMPO_JAVA_OPTS",
                "-Xmx200m"));
  }

  /** Returns a running server without collections, which a test may leave stopped. */
  private static SampoProcess sharedServer() {
    if (!shared.isAlive()) {
      shared.start();
    }
    shared.delete("/collections/kept");
    return shared;
  }

  @Test
  void answersHealthIdentityAndReadinessAndMarksThatItIsReady() throws IOException {
    var server = sharedServer();
    assertThat(get(server, "/healthz")).isEqualTo("200 healthz check passed");
    assertThat(get(server, "/livez")).isEqualTo("200 healthz check passed");
    assertThat(get(server, "/readyz")).isEqualTo("200 all shards are ready");
    assertThat(get(server, "/"))
        .matches(
            "200 \\{\"title\":\"qdrant - vector search"
                + " engine\",\"version\":\"1.21.0\",\"commit\":\"[0-9a-f]{40}\"}");
    awaitLine(server, "All shards are ready");
    assertThat(sharedFolder.resolve(".qdrant-initialized")).isEmptyFile();
  }

  @Test
  void otherAccountsHaveNoAccessToWhatTheServerCreates() throws IOException {
    store(sharedServer(), 1);
    var storage = sharedFolder.resolve("storage");
    for (var path :
        List.of(storage, storage.resolve("collections/kept"), storage.resolve(".lock"))) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .endsWith("---");
    }
  }

  @Test
  void aDownloadNamesItsServerAlthoughItConnectsToAnAddress() throws IOException {
    var hosts = new CopyOnWriteArrayList<String>();
    HttpHandler handler =
        call -> {
          hosts.add(call.getRequestHeaders().getFirst("Host"));
          call.sendResponseHeaders(404, -1);
        };
    try (var source = new Website(handler)) {
      var host = "localhost:" + source.port();

      sharedServer()
          .put(
              "/collections/kept/snapshots/recover", "{'location': 'http://%s/a'}".formatted(host));

      assertThat(hosts).containsExactly(host);
    }
  }

  @Test
  void servesAsSoonAsItLogsTheLineThatTestcontainersAwaits() throws IOException {
    try (var server = SampoProcess.launched(folder, AS_BUILT)) {
      awaitLine(server, "Actix runtime found; starting in Actix runtime");
      assertThat(get(server, "/readyz")).isEqualTo("200 all shards are ready");
      store(server, 1);
      assertThat(server.output()).containsPattern("compatibility with Testcontainers.*Actix");
    }
  }

  @Test
  @Tag("extended")
  void aTerminatedServerStopsGracefullyAndStartsAgainWithItsData() throws IOException {
    var server = sharedServer();
    store(server, 1);
    assertThat(server.stop()).isZero();
    assertThat(server.output()).contains("Stopping", "Stopped").doesNotContain("ERROR");
    server.start();
    assertThat(server.count("/collections/kept")).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aKilledServerHasEverythingThatWasAcknowledged() throws IOException {
    var server = sharedServer();
    store(server, 1);
    store(server, 2);
    server.kill();
    server.start();
    assertThat(server.count("/collections/kept")).isEqualTo(2);
  }

  @Test
  @Tag("extended")
  void survivesAUserSignalAndAPauseAndStopsGracefullyOnAnInterrupt() throws IOException {
    var server = sharedServer();
    server.signal("USR1");
    store(server, 1);
    assertThat(server.isAlive()).isTrue();

    server.signal("STOP");
    server.signal("CONT");
    store(server, 2);

    server.signal("INT");
    assertThat(server.awaitExit()).isZero();
  }

  @Test
  @Tag("extended")
  void aPortInUseEndsTheStartWithOneClearLine() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var port = Integer.toString(taken.getLocalPort());
      for (var key : List.of("HTTP_PORT", "GRPC_PORT")) {
        var run = LauncherRun.of(folder, Map.of("QDRANT__SERVICE__" + key, port));

        run.assertError(1, "service." + key.toLowerCase(Locale.ROOT), port);
      }
    }
  }

  @Test
  @Tag("extended")
  void twoProcessesDoNotShareAStorageFolder() throws IOException {
    var server = sharedServer();
    var second =
        LauncherRun.of(
            folder, Map.of("QDRANT__STORAGE__STORAGE_PATH", sharedFolder.resolve("storage") + ""));

    second.assertError(1, "in use by another process", Long.toString(server.pid()));
    assertThat(server.isAlive()).isTrue();
  }

  @Test
  void aSettingOfTheWrongTypeEndsTheStartAndNamesPlaceKeyValueAndRule() throws IOException {
    Files.createDirectory(folder.resolve("config"));
    Files.writeString(
        folder.resolve("config/config.yaml"), "service:\n  max_request_size_mb: abc\n");

    var run = LauncherRun.of(folder, Map.of());

    run.assertOutput(1)
        .contains(
            "config/config.yaml:2: service.max_request_size_mb is \"abc\", but must be an integer");
  }

  @Test
  void aPeerThatCannotBeginEndsWithTheExitCodeOfConsensus() throws IOException {
    var enabled = Map.of("QDRANT__CLUSTER__ENABLED", "true");

    var nowhere = LauncherRun.of(folder, enabled);
    nowhere.assertError(101, "Can't initialize consensus: First peer should specify its uri.");

    var noUri = LauncherRun.of(folder, enabled, "--uri", "notauri");
    noUri.assertError(101, "notauri", "http://host:6335");
  }

  @Test
  void peersThatAreToTalkOverTlsAndCannotEndTheStart() throws IOException {
    var run =
        LauncherRun.of(
            folder,
            Map.of("QDRANT__CLUSTER__ENABLED", "true", "QDRANT__CLUSTER__P2P__ENABLE_TLS", "1"),
            "--uri",
            "https://127.0.0.1:6335");

    run.assertOutput(1).contains("Error: cluster.p2p.enable_tls needs", "tls.ca_cert");
  }

  @Test
  void anUnknownFlagIsExitCodeTwoWithUsage() throws IOException {
    var run = LauncherRun.of(folder, Map.of(), "--nonsense");

    run.assertOutput(2).contains("--nonsense", "Usage: sampo");
  }

  @Test
  void versionAndHelpSayWhatItIsAndStop() throws IOException {
    LauncherRun.of(folder, Map.of(), "--version").assertOutput(0).containsPattern(VERSION);
    LauncherRun.of(folder, Map.of(), "--help")
        .assertOutput(0)
        .contains("--config-path", "--bootstrap");
  }

  @Test
  void aCommandRunsWithoutTheJvmOptionsOfTheServer() throws IOException {
    var run = LauncherRun.of(folder, Map.of("SAMPO_JAVA_OPTS", "-XX:+NoSuchOption"), "nonsense");

    run.assertOutput(2).contains("nonsense").doesNotContain("WARNING");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("extended")
  void aParquetExportUnpacksNoLibraryIntoTheTemporaryFolder() throws IOException {
    var server = sharedServer();
    store(server, 1);
    var unusable =
        Map.of("SAMPO_CLI_OPTS", "-Djava.io.tmpdir=" + Files.createFile(folder.resolve("tmp")));

    var run =
        LauncherRun.of(
            folder, unusable, "export", "kept", "kept.parquet", "--url", server.url().toString());

    assertThat(run.exitCode()).as(run.output()).isZero();
  }

  @Test
  void worksThroughASymbolicLinkAndKeepsItsDataInTheWorkingFolder() throws IOException {
    var link = folder.resolve("elsewhere");
    Files.createSymbolicLink(link, SampoProcess.launcher());
    var run = LauncherRun.of(link, folder, Map.of(), "--version");

    run.assertOutput(0).containsPattern(VERSION);
  }

  @Test
  void aRelativePathWorksWithAnExportedCdPath() throws IOException {
    Files.createSymbolicLink(folder.resolve("bin"), SampoProcess.launcher().getParent());

    var run = LauncherRun.of(Path.of("bin/sampo"), folder, Map.of("CDPATH", ".:/usr"), "--version");

    assertThat(run.exitCode()).as(run.output()).isZero();
  }

  @Test
  @Tag("extended")
  void memoryGivenByTheUserWins() throws IOException {
    assertThat(flags(sharedServer()))
        .contains("-XX:MaxHeapSize=209715200", "-XX:+UseG1GC", "-XX:MaxDirectMemorySize=")
        .doesNotContain("TrimNativeHeapInterval=2000");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aSmallContainerHasASmallHeapAndGetsNativeMemoryBack() throws IOException {
    limitMemory("0::/", "cgroup/memory.max", 512L << 20);
    var environment =
        Map.of("SAMPO_JAVA_OPTS", "-XX:+PrintCommandLineFlags", "root", folder.toString());

    assertThat(LauncherRun.of(folder, environment, "--version").output())
        .contains("-XX:MaxHeapSize=201326592", "-XX:TrimNativeHeapInterval=2000");
  }

  private static String flags(SampoProcess server) {
    return Program.of(
            Path.of(System.getProperty("java.home"), "bin", "jcmd"), server.pid(), "VM.flags")
        .succeed();
  }

  /**
   * Fakes the system files of a 4 GiB machine on which the process has the given cgroup memory
   * limit.
   */
  private void limitMemory(String group, String file, long bytes) throws IOException {
    var limit = folder.resolve("sys/fs").resolve(file);
    Files.createDirectories(limit.getParent());
    Files.writeString(limit, bytes + "\n");
    Files.createDirectories(folder.resolve("proc/self"));
    Files.writeString(folder.resolve("proc/self/cgroup"), group + "\n");
    Files.writeString(folder.resolve("proc/meminfo"), "MemTotal:  4194304 kB\n");
  }

  /** Covers the cgroup layouts of systemd services, containers and cgroup v1. */
  @ParameterizedTest
  @CsvSource({
    "0::/a.slice/b.service, cgroup/a.slice/b.service/memory.max, 1024",
    "0::/a.slice/b.service, cgroup/a.slice/memory.max, 1024",
    "0::/a.slice/b.service, cgroup/a.slice/b.service/memory.high, 1024",
    "0::/a.slice/b.service, cgroup/a.slice/memory.high, 1024",
    "0::/, cgroup/memory.max, 1024",
    "0::/as/the/host/names/it, cgroup/memory.max, 1024",
    "4:memory:/a/b, cgroup/memory/a/b/memory.limit_in_bytes, 1024",
    "9:name=systemd:/a, cgroup/a/memory.max, 4096"
  })
  void theSmallestLimitAboveTheProcessIsItsMemory(String group, String file, String expected)
      throws IOException {
    limitMemory(group, file, 1L << 30);
    var script = "root=$1; . \"$2\"; memory_mb";

    var memory = Program.of("bash", "-uc", script, "-", folder, SampoProcess.inTree("bin/memory"));

    assertThat(memory.succeed()).isEqualToIgnoringNewLines(expected);
  }

  @Test
  void anAotCacheThatDoesNotFitIsPassedOverInSilence() throws IOException {
    var run = LauncherRun.of(folder, Map.of("SAMPO_JAVA_OPTS", "-XX:+UseZGC"), "--version");

    assertThat(run.exitCode()).isZero();
    assertThat(run.output().lines()).singleElement().asString().containsPattern(VERSION);
  }

  @Test
  void aServerSaysInOneLineThatItsAotCacheDoesNotFit() throws IOException {
    var complaint = "the AOT cache does not fit";
    assertThat(sharedServer().output()).doesNotContain(complaint);

    // A peer with an invalid URI ends early in its start, which is slow without the cache.
    var run =
        LauncherRun.of(
            folder,
            Map.of("SAMPO_JAVA_OPTS", "-XX:+UseZGC", "QDRANT__CLUSTER__ENABLED", "true"),
            "--uri",
            "notauri");
    assertThat(run.output()).containsOnlyOnce(complaint);
  }

  /**
   * Java code throws this OutOfMemoryError, so the JVM's own out-of-memory handling does not see
   * it.
   */
  @Test
  @Tag("extended")
  void aServerOutOfOffHeapMemoryExitsWithOneLineAndKeepsAcknowledgedWrites() throws IOException {
    try (var server = SampoProcess.prepared(folder, AS_BUILT)) {
      server.environment(Map.of("SAMPO_JAVA_OPTS", "-XX:MaxDirectMemorySize=12m"));
      server.start();
      store(server, 1);
      int stored = storeUntilTheEnd(server);
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.output())
          .containsOnlyOnce("Exiting after a fatal error")
          .contains("OutOfMemoryError");

      server.environment(Map.of());
      server.start();
      assertThat(server.count("/collections/kept")).isGreaterThanOrEqualTo(stored);
    }
  }

  /** Upserts points until the server exits, and returns how many were acknowledged. */
  private static int storeUntilTheEnd(SampoProcess server) {
    for (int stored = 0; ; stored += BATCH) {
      var response = upsert(server, stored, BATCH);
      if (!response.hasArrived()) {
        return stored;
      }
      response.require(200);
    }
  }

  @Test
  void distanceKernelsUseSimd() throws IOException {
    var server = sharedServer();
    store(server, 1);
    search(server);
    assertThat(server.output())
        .containsPattern("Using SIMD distance kernels with \\d+ float lanes")
        .contains("warning about incubator modules is expected");
  }

  @Test
  @Tag("long")
  void startsFiveNodesAtOnce() throws IOException {
    var servers = new ArrayList<SampoProcess>();
    try {
      for (var i = 0; i < 5; i++) {
        servers.add(SampoProcess.launched(folder.resolve("node-" + i), SampoProcess.PRODUCTION));
      }
      for (var server : servers) {
        server.awaitReady();
        store(server, 1);
        search(server);
      }
    } finally {
      servers.forEach(SampoProcess::close);
    }
  }

  private static void awaitLine(SampoProcess server, String line) {
    // The readiness endpoint may succeed just before the log line and the marker file appear.
    server.awaitOutput(line);
    Waits.untilTrue(
        "the marker exists", () -> Files.exists(server.folder().resolve(".qdrant-initialized")));
  }

  private static void search(Rest server) {
    server.call("POST", "/collections/kept/points/query", "{'query': [1, 0]}");
  }

  private static void store(Rest server, int id) {
    server.create("kept");
    upsert(server, id, 1).require(200);
  }

  private static Response upsert(Rest server, int first, int count) {
    return server.put(
        "/collections/kept/points?wait=true",
        Json.points(first, first + count, "{'id': %d, 'vector': [1, 2]}"::formatted));
  }

  private static String get(Rest server, String path) {
    var response = server.get(path);
    return response.status() + " " + response.text();
  }
}
