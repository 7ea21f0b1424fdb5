package io.sampo.node.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.node.config.AuditKeys;
import io.sampo.node.startup.StartFailure;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.model.ShardKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonAuditLogTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  private static final String TOKEN =
      JWT.create().withSubject("Zoë \"Q\"").sign(Algorithm.HMAC256("secret"));

  @TempDir Path folder;

  private static NodeConfig in(Path folder) {
    return NodeConfig.DEFAULTS.with(AuditKeys.DIR, folder.toString());
  }

  private JsonAuditLog open(int maxFiles, boolean trustsForwarded) throws StartFailure {
    return JsonAuditLog.open(
        in(folder)
            .with(AuditKeys.MAX_FILES, maxFiles)
            .with(AuditKeys.TRUST_FORWARDED, trustsForwarded),
        InstantSource.fixed(NOW));
  }

  private static void record(JsonAuditLog log, Map<String, String> headers) throws IOException {
    var from = InetAddress.getByAddress(new byte[] {10, 0, 0, 7});
    var request =
        new AuditEvent.Request(
            "PUT /x", "/x", Optional.of(from), name -> Optional.ofNullable(headers.get(name)));
    log.record(new AuditEvent(request, "count", "None", "c\n1", Set.of(), 200, null));
  }

  private List<Path> files() throws IOException {
    try (var all = Files.list(folder)) {
      return all.sorted().toList();
    }
  }

  private List<JsonNode> lines() throws IOException {
    var json = new ObjectMapper();
    var lines = Files.readAllLines(files().getLast());
    var read = new ArrayList<JsonNode>();
    for (var line : lines) {
      read.add(json.readTree(line));
    }
    return read;
  }

  @Test
  void tellsWhoAskedForWhatAndNothingOfSecrets() throws Exception {
    try (var log = open(7, false)) {
      record(log, Map.of("api-key", "geheim", "x-forwarded-for", "9.9.9.9"));
      record(log, Map.of("authorization", "Bearer " + TOKEN));
      record(log, Map.of());
    }
    assertThat(lines())
        .extracting(JsonNode::toString)
        .containsExactly(
            line("api_key", ""),
            line("token", ",\"subject\":\"Zoë \\\"Q\\\"\""),
            line("nothing", ""));
  }

  private static String line(String shown, String subject) {
    return """
    {"timestamp":"2026-01-02T03:04:05Z","method":"count","api":"/x","auth_type":"None"%s,\
    "remote":"10.0.0.7","collection":"c\\n1","result":"ok","operation":"PUT /x","status":200,\
    "client":"10.0.0.7","shown":"%s"}\
    """
        .formatted(subject, shown);
  }

  @Test
  void retainsANumberOfFilesHoweverOldTheClockMakesThemSeem() throws Exception {
    var today = LocalDate.now(ZoneOffset.UTC);
    var earlier = new ArrayList<Path>();
    for (int days = 23; days >= 20; days--) {
      earlier.add(Files.createFile(folder.resolve("audit." + today.minusDays(days) + ".log")));
    }

    open(3, false).close();

    assertThat(files()).hasSize(3).startsWith(earlier.get(2), earlier.get(3));
  }

  @Test
  void fieldsFromTheClientAreBounded() throws Exception {
    var text = "x".repeat(100_000);
    var token = JWT.create().withSubject(text).sign(Algorithm.HMAC256("secret"));
    try (var log = open(7, true)) {
      var request =
          new AuditEvent.Request(
              text,
              text,
              Optional.empty(),
              name -> Optional.of(name.equals("api-key") ? token : text));
      log.record(
          new AuditEvent(request, text, "Jwt", text, Set.of(new ShardKey.Name(text)), 7, text));
    }
    assertThat(lines().getFirst().toString()).contains("subject").hasSizeLessThan(5_000);
    assertThat(lines().getFirst().path("tracing_id").asText()).hasSize(256);
  }

  @Test
  void theShardKeysOfATokenKeepTheirTypes() throws Exception {
    var keys = new LinkedHashSet<ShardKey>(List.of(new ShardKey.Name("7"), new ShardKey.Num(-1)));
    try (var log = open(7, true)) {
      var request = new AuditEvent.Request("o", "/", Optional.empty(), _ -> Optional.empty());
      log.record(new AuditEvent(request, "count", "Jwt", "c", Set.of(), 200, null));
      log.record(new AuditEvent(request, "count", "Jwt", "c", keys, 200, null));
    }
    assertThat(lines())
        .extracting(line -> line.path("shard_keys").toString())
        .containsExactly("", "[\"7\",18446744073709551615]");
  }

  @Test
  void aTrustedProxyTellsWhereTheClientIs() throws Exception {
    try (var log = open(7, true)) {
      record(log, Map.of("x-forwarded-for", "9.9.9.9, 10.0.0.1"));
      record(log, Map.of());
    }
    assertThat(lines())
        .extracting(line -> line.path("client").asText())
        .containsExactly("9.9.9.9", "10.0.0.7");
    assertThat(lines())
        .extracting(line -> line.path("remote").asText())
        .containsExactly("9.9.9.9, 10.0.0.1", "10.0.0.7");
  }

  @Test
  void logsOnlyThePathsOfFailedAuthenticationsWithoutLogApi() throws Exception {
    var settings = in(folder).with(AuditKeys.LOG_API, false);
    var request =
        new AuditEvent.Request(
            "GET /x", "/x", Optional.of(InetAddress.ofLiteral("::1")), _ -> Optional.empty());
    try (var log = JsonAuditLog.open(settings, InstantSource.fixed(NOW))) {
      log.record(new AuditEvent(request, "count", "Jwt", null, Set.of(), 200, null));
      log.record(new AuditEvent(request, null, "None", null, Set.of(), 401, "Unauthorized"));
    }

    assertThat(lines()).extracting(line -> line.has("api")).containsExactly(false, true);
    assertThat(lines().getFirst().path("remote").asText()).isEqualTo("::1");
  }

  @Test
  @Timeout(60)
  void theOldestFilesGo() throws Exception {
    var today = LocalDate.now(ZoneOffset.UTC);
    for (int day = 1; day <= 5; day++) {
      Files.writeString(folder.resolve("audit." + today.minusDays(day) + ".log"), "{}\n");
    }
    try (var log = open(3, false)) {
      record(log, Map.of());
      assertThat(log.bytes()).isPresent();
      while (files().size() > 3 && !Thread.interrupted()) {
        Thread.onSpinWait(); // a background thread deletes old files, and stops when the log closes
      }
    }
    assertThat(files())
        .extracting(file -> file.getFileName().toString())
        .containsExactly(
            "audit." + today.minusDays(2) + ".log",
            "audit." + today.minusDays(1) + ".log",
            "audit." + today + ".log");
  }

  @Test
  void aFolderThatCannotBeMadeEndsTheStart() throws IOException {
    var file = Files.writeString(folder.resolve("file"), "");
    var settings = in(file.resolve("audit"));
    assertThatThrownBy(() -> JsonAuditLog.open(settings, InstantSource.fixed(NOW)))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("audit.dir");
  }

  @ParameterizedTest
  @CsvSource({"FILE, 1, 0, 0", "STDOUT, 0, 1, 0", "STDERR, 0, 0, 1", "BOTH, 1, 1, 0"})
  void writesToTheConfiguredOutputs(AuditKeys.Output output, int files, int outLines, int errLines)
      throws Exception {
    var stdout = System.out;
    var stderr = System.err;
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out));
    System.setErr(new PrintStream(err));
    try (var log =
        JsonAuditLog.open(in(folder).with(AuditKeys.OUTPUT, output), InstantSource.fixed(NOW))) {
      record(log, Map.of());
    } finally {
      System.setOut(stdout);
      System.setErr(stderr);
    }
    assertThat(files()).hasSize(files);
    assertThat(auditLines(out)).isEqualTo(outLines);
    assertThat(auditLines(err)).isEqualTo(errLines);
  }

  private static long auditLines(ByteArrayOutputStream console) {
    return console
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.contains("PUT /x"))
        .count();
  }
}
