package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.cluster.backup.store.S3Credentials;
import io.sampo.cluster.backup.store.S3Encryption;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.node.network.TestCertificates;
import io.sampo.node.network.TlsFiles;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigLoaderTest {
  @TempDir Path folder;

  @Test
  void withoutFilesTheBuiltInValuesHoldAndMissingFilesAreNoted() {
    var loaded = usable(Map.of());

    var settings = loaded.settings();
    assertThat(settings.get(ServiceKeys.HOST)).isEqualTo("::");
    assertThat(settings.get(ServiceKeys.HTTP_PORT)).isEqualTo(6333);
    assertThat(settings.get(ServiceKeys.GRPC_PORT)).hasValue(6334);
    assertThat(settings.get(ServiceKeys.METRICS_PORT)).isEmpty();
    assertThat(settings.get(ServiceKeys.METRICS_PREFIX)).isEmpty();
    assertThat(settings.get(ServiceKeys.MAX_REQUEST_BYTES)).isEqualTo(32 << 20);
    assertThat(settings.get(ServiceKeys.MEMORY_BUDGET_PERCENT)).isEqualTo(80);
    assertThat(settings.get(ServiceKeys.ENABLE_CORS)).isTrue();
    assertThat(settings.get(ServiceKeys.ENABLE_SNAPSHOT_URL_RECOVERY)).isTrue();
    assertThat(settings.get(ServiceKeys.SLOW_QUERY_TIME)).hasMillis(1200);
    assertThat(settings.get(ServiceKeys.RECALL_CPU_SHARE)).isEqualTo(0.02);
    assertThat(settings.clientKeys()).isEqualTo(ApiKeyAuthenticator.NONE);
    assertThat(settings.clientTls()).isEmpty();
    assertThat(settings.get(AuditKeys.ENABLED)).isFalse();
    assertThat(settings.get(ServiceKeys.HARDWARE_REPORTING)).isFalse();
    assertThat(settings.get(ServiceKeys.ENABLE_STATIC_CONTENT)).isTrue();
    assertThat(settings.get(ServiceKeys.STATIC_CONTENT_DIR)).isEmpty();
    assertThat(settings.get(ServiceKeys.HIDE_JWT_DASHBOARD)).isFalse();
    assertThat(settings.get(ServiceKeys.HTTP_KEEP_ALIVE)).hasMinutes(2);
    assertThat(loaded.settings().storagePath()).isEqualTo(folder.resolve("storage"));
    assertThat(LogKeys.level(loaded.settings().config())).isEqualTo("INFO");
    assertThat(loaded.notes()).containsExactly("Configuration: the defaults");
    assertThat(loaded.warnings()).isEmpty();
  }

  @Test
  void metricsMayHaveAPortAndNamesOfTheirOwn() {
    write("config/config.yaml", "service: {metrics_port: 9090, metrics_prefix: my_}");
    var settings = usable(Map.of()).settings();
    assertThat(settings.get(ServiceKeys.METRICS_PORT)).hasValue(9090);
    assertThat(settings.get(ServiceKeys.METRICS_PREFIX)).hasValue("my_");

    assertThat(faults(Map.of("QDRANT__SERVICE__METRICS_PREFIX", "1-")))
        .singleElement()
        .satisfies(text -> assertThat(text).containsIgnoringCase("service__metrics_prefix"));
  }

  @Test
  void snapshotsMayLieInABucketOfWhichAllIsKnown() {
    write(
        "config/config.yaml",
        """
        storage:
          snapshots_config:
            snapshots_storage: s3
            s3_config: {bucket: b, access_key: who, endpoint_url: 'minio:9000'}
        """);
    assertThat(faults(Map.of()))
        .containsExactly(
            "storage.snapshots_config.snapshots_storage is \"s3\", but"
                + " storage.snapshots_config.s3_config.secret_key is not given",
            "storage.snapshots_config.s3_config.endpoint_url is \"minio:9000\", but must be an http"
                + " or https URL");

    var s3 = "QDRANT__STORAGE__SNAPSHOTS_CONFIG__S3_CONFIG__";
    var settings =
        usable(Map.of(s3 + "SECRET_KEY", "4242424242", s3 + "ENDPOINT_URL", "http://minio:9000"))
            .settings();

    assertThat(settings.bucket())
        .contains(
            new S3BucketSettings(
                "b",
                "",
                "us-east-1",
                new S3Credentials.Keys("who", "4242424242", Optional.empty()),
                Optional.of(URI.create("http://minio:9000")),
                false,
                S3Encryption.DEFAULT));
    assertThat(settings.toString()).contains("s3://b").doesNotContain("4242424242");
  }

  @Test
  void laterSourcesWin() {
    write("config/config.yaml", "service: {http_port: 1, host: a, max_request_size_mb: 1}");
    write("config/testing.yaml", "service: {http_port: 2, host: b, max_request_size_mb: 2}");
    write("config/local.yaml", "service: {http_port: 3, host: c}");
    write("extra.yaml", "service: {http_port: 4, host: d}");
    var environment =
        Map.of(
            "RUN_MODE", "testing",
            "QDRANT__SERVICE__HTTP_PORT", "5",
            "QDRANT__SERVICE__HOST", "e",
            "SAMPO__SERVICE__HTTP_PORT", "6");

    var settings = usable(environment, Optional.of("extra")).settings();

    assertThat(settings.get(ServiceKeys.HTTP_PORT)).isEqualTo(6);
    assertThat(settings.get(ServiceKeys.HOST)).isEqualTo("e");
    assertThat(settings.get(ServiceKeys.MAX_REQUEST_BYTES)).isEqualTo(2 << 20);
  }

  @Test
  void allFaultsAreToldAtOnceWithPlaceKeyValueAndRule() {
    write(
        "config/config.yaml",
        """
        service:
          http_port: abc
          grpc_port: 65536
          enable_cors: [1]
        storage:
          optimizers:
            deleted_threshold: 2
          wal: 7
        """);

    assertThat(faults(Map.of("QDRANT__SERVICE__MAX_REQUEST_SIZE_MB", "0")))
        .containsExactly(
            "config/config.yaml:2: service.http_port is \"abc\", but must be an integer from 0 to"
                + " 65535",
            "config/config.yaml:3: service.grpc_port is \"65536\", but must be an integer from 0 to"
                + " 65535",
            "config/config.yaml:4: service.enable_cors is a list, but must be true or false",
            "config/config.yaml:7: storage.optimizers.deleted_threshold is \"2\", but must be a"
                + " number from 0.0 to 1.0",
            "config/config.yaml:8: storage.wal must be a section of keys",
            "environment QDRANT__SERVICE__MAX_REQUEST_SIZE_MB: service.max_request_size_mb is"
                + " \"0\", but must be an integer from 1 to 2047");
  }

  @Test
  void brokenYamlIsAFaultWithItsLine() {
    write("config/config.yaml", "service:\n  http_port: 1\n bad: [\n");

    assertThat(faults(Map.of())).singleElement().asString().startsWith("config/config.yaml:3: ");
  }

  @Test
  void aKeyWrittenTwiceIsAFault() {
    write("config/config.yaml", "log_level: INFO\nlog_level: WARN\n");

    assertThat(faults(Map.of()))
        .containsExactly("config/config.yaml:2: log_level is written twice");
  }

  @Test
  void anUnknownKeyIsOneWarningWithTheNearestKnownOne() {
    write("config/config.yaml", "service:\n  htp_port: 1\n  entirely_different_thing: {a: 2}\n");

    assertThat(usable(Map.of("QDRANT__LOG_LEVL", "INFO")).warnings())
        .containsExactly(
            "config/config.yaml:2: unknown key service.htp_port is ignored; did you mean"
                + " service.http_port?",
            "config/config.yaml:3: unknown key service.entirely_different_thing.a is ignored",
            "environment QDRANT__LOG_LEVL: unknown key log_levl is ignored; did you mean"
                + " log_level?");
  }

  @Test
  void variablesWithOneUnderscoreAreNoKeys() {
    assertThat(usable(Map.of("QDRANT_SERVICE_HOST", "10.0.0.1")).warnings()).isEmpty();
  }

  @Test
  void peersAuthenticateWithBothFullKeys() {
    var key = "QDRANT__SERVICE__API_KEY";
    var cluster = "QDRANT__CLUSTER__ENABLED";
    var keyed = usable(Map.of(cluster, "true", key, "k", "QDRANT__SERVICE__ALT_API_KEY", "next"));
    assertThat(keyed.settings().peerKeys()).isEqualTo(new PeerApiKeys(List.of("k", "next")));
    assertThat(keyed.settings().get(ServiceKeys.ENFORCE_INTERNAL_AUTH)).isTrue();
    assertThat(keyed.warnings()).isEmpty();
  }

  @Test
  void transfersHaveLimitsAndAMethod() {
    var builtIn = usable(Map.of()).settings();
    assertThat(builtIn.get(StorageKeys.MAX_INCOMING_TRANSFERS)).hasValue(1);
    assertThat(builtIn.get(StorageKeys.MAX_OUTGOING_TRANSFERS)).hasValue(1);
    assertThat(builtIn.get(StorageKeys.TRANSFER_METHOD)).isEmpty();
    write(
        "config/config.yaml",
        """
        storage:
          shard_transfer_method: stream_records
          performance: {incoming_shard_transfers_limit: 3, outgoing_shard_transfers_limit: null}
        """);
    var given = usable(Map.of()).settings();
    assertThat(given.get(StorageKeys.MAX_INCOMING_TRANSFERS)).hasValue(3);
    assertThat(given.get(StorageKeys.MAX_OUTGOING_TRANSFERS)).isEmpty();
    assertThat(given.get(StorageKeys.TRANSFER_METHOD)).hasValue(TransferMethod.STREAM_RECORDS);
  }

  @Test
  void collectionsAreQuantizedInOneWay() {
    var product = "QDRANT__STORAGE__COLLECTION__QUANTIZATION__PRODUCT__";
    assertThat(faults(Map.of(product + "ALWAYS_RAM", "true")))
        .containsExactly("storage.collection.quantization.product.compression is not given");
    write("config/config.yaml", "storage: {collection: {quantization: {binary: {}}}}");
    assertThat(usable(Map.of()).settings().defaults().quantization())
        .isEqualTo(new QuantizationConfig.Binary(null, null, null, null));
    assertThat(faults(Map.of(product + "COMPRESSION", "x8")))
        .containsExactly(
            "storage.collection.quantization must name one kind, but names product and binary");
  }

  @Test
  void anAuditLogIsKeptWhereItIsWanted() {
    write("config/config.yaml", "audit: {enabled: true, rotation: hourly, max_log_files: 3}");
    var config = usable(Map.of()).settings().config();
    assertThat(config.get(AuditKeys.ENABLED)).isTrue();
    assertThat(config.path(AuditKeys.DIR)).isEqualTo(folder.resolve("storage/audit"));
    assertThat(config.get(AuditKeys.ROTATES_HOURLY)).isTrue();
    assertThat(config.get(AuditKeys.MAX_FILES)).isEqualTo(3);
    assertThat(config.get(AuditKeys.TRUST_FORWARDED)).isFalse();
    assertThat(config.get(AuditKeys.LOG_API)).isTrue();
    assertThat(config.get(AuditKeys.OUTPUT)).isEqualTo(AuditKeys.Output.FILE);
    assertThat(faults(Map.of("QDRANT__AUDIT__ROTATION", "weekly"))).hasSize(1);
  }

  @Test
  void limitsForAllCollectionsAreNamedAsThoseOfOne() {
    write(
        "config/config.yaml",
        "storage: {collection: {strict_mode: {enabled: true, search_max_oversampling: 1.5}}}");
    var strict =
        Objects.requireNonNull(
            usable(Map.of("QDRANT__STORAGE__COLLECTION__STRICT_MODE__MAX_QUERY_LIMIT", "7"))
                .settings()
                .defaults()
                .strictMode());
    assertThat(strict.enabled()).isTrue();
    assertThat(strict.searchMaxOversampling()).isEqualTo(1.5);
    assertThat(strict.maxQueryLimit()).isEqualTo(7);
    assertThat(strict.readRateLimit()).isNull();
  }

  private static AuthResult judge(ApiKeyAuthenticator keys, String key) {
    return ClientSecuritySettings.of(keys)
        .authenticate(name -> Optional.of(key).filter(_ -> name.equals("api-key")))
        .toCompletableFuture()
        .join();
  }

  @Test
  void tokensNeedAKeyToBeSignedWith() {
    assertThat(faults(Map.of("QDRANT__SERVICE__JWT_RBAC", "true")))
        .containsExactly(
            "service.jwt_rbac is true, but service.api_key, with which tokens are signed, is not"
                + " given");
    var signed =
        Map.of("QDRANT__SERVICE__JWT_RBAC", "true", "QDRANT__SERVICE__ALT_API_KEY", "geheim");
    assertThat(usable(signed).settings().clientKeys().areRequired()).isTrue();
  }

  @Test
  void keysAreTakenWithoutBlanksAroundThemAndNeverShown() {
    write("config/config.yaml", "service: {api_key: old, read_only_api_key: ' reader '}");
    var loaded = usable(Map.of("QDRANT__SERVICE__API_KEY", "geheim\n"));
    var keys = loaded.settings().clientKeys();

    assertThat(judge(keys, "geheim")).isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(keys, "reader")).isEqualTo(new AuthResult.Authenticated(Rights.READ));
    assertThat(judge(keys, "old")).isEqualTo(AuthResult.WRONG_KEY);
    assertThat(loaded.toString()).doesNotContain("geheim", "reader");
    assertThat(loaded.warnings()).isEmpty();
    assertThat(loaded.settings().peerKeys()).isEqualTo(new PeerApiKeys(List.of("geheim")));
  }

  @Test
  void clientsThatAreToTalkOverTlsNeedACertificateAndItsKey() {
    write("config/config.yaml", "service: {enable_tls: true}");
    var authority = TestCertificates.authority("ca");
    authority.issue("node", "EC").write(folder);

    assertThat(faults(Map.of()))
        .containsExactly(
            "service.enable_tls needs a certificate and its key, but tls.cert is not given,"
                + " tls.key is not given");
    assertThat(usable(tls("node.crt", "node.key", null)).settings().clientTls())
        .contains(
            new TlsFiles(
                folder.resolve("node.crt"),
                folder.resolve("node.key"),
                Optional.empty(),
                Optional.of(Duration.ofHours(1))));

    var verifying = new HashMap<>(tls("node.crt", "node.key", null));
    verifying.put("QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE", "true");
    assertThat(faults(verifying)).singleElement().asString().contains("tls.ca_cert is not given");
    verifying.put("QDRANT__SERVICE__ENABLE_TLS", "false");
    assertThat(faults(verifying)).singleElement().asString().contains("needs service.enable_tls");
  }

  @Test
  void aVariableThatIsEmptyIsNotSet() {
    write("config/config.yaml", "service: {http_port: 7000, api_key: '', host: ''}");
    var variables = new HashMap<String, String>();
    for (var key :
        List.of(
            "SERVICE__API_KEY",
            "SERVICE__ALT_API_KEY",
            "SERVICE__READ_ONLY_API_KEY",
            "SERVICE__HTTP_PORT",
            "SERVICE__ENABLE_TLS",
            "STORAGE__STORAGE_PATH",
            "STORAGE__NODE_TYPE",
            "LOG_LEVEL",
            "INFERENCE__ADDRESS")) {
      variables.put("QDRANT__" + key, "");
    }

    var loaded = usable(variables);

    assertThat(loaded.settings().get(ServiceKeys.HTTP_PORT)).isEqualTo(7000);
    assertThat(loaded.settings().get(ServiceKeys.HOST)).isEqualTo("::");
    assertThat(loaded.settings()).isEqualTo(usable(Map.of()).settings());
    assertThat(loaded.notes()).noneMatch(note -> note.contains("no effect"));
  }

  @Test
  void namesCountInWhateverCaseTheyAreWritten() {
    write("config/config.yaml", "Service: {HTTP_Port: 1, Grpc_Port: 2}");

    assertThat(usable(Map.of()).settings().get(ServiceKeys.GRPC_PORT)).hasValue(2);
    for (var variable :
        List.of(
            "qdrant__service__http_port",
            "Qdrant__Service__Http_Port",
            "QDRANT__service__HTTP_PORT",
            "sampo__service__http_port")) {
      assertThat(usable(Map.of(variable, "3")).settings().get(ServiceKeys.HTTP_PORT))
          .as(variable)
          .isEqualTo(3);
    }
    var both = Map.of("qdrant__service__http_port", "3", "QDRANT__SERVICE__HTTP_PORT", "4\r\n");
    assertThat(usable(both).settings().get(ServiceKeys.HTTP_PORT)).isEqualTo(4);
  }

  @Test
  void filesAreReadAsEditorsAndShellsSaveThem() throws IOException {
    var text = "\uFEFF# Größe\r\nservice:\r\n  http_port: 7\r\n";
    for (var charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      write("config/config.yaml", "");
      Files.write(folder.resolve("config/config.yaml"), text.getBytes(Charset.forName(charset)));
      assertThat(usable(Map.of()).settings().get(ServiceKeys.HTTP_PORT)).as(charset).isEqualTo(7);
    }
    Files.write(
        folder.resolve("config/config.yaml"),
        text.substring(1).replace("7", "7 # für alle").getBytes(Charset.forName("windows-1252")));
    assertThat(faults(Map.of()))
        .containsExactly("config/config.yaml:1: the file is not UTF-8; save it as UTF-8");
  }

  @Test
  void clusterModeIsOffByDefault() {
    var settings = usable(Map.of()).settings();

    assertThat(settings.get(ClusterKeys.ENABLED)).isFalse();
    assertThat(settings.get(ClusterKeys.PEER_ID)).isEmpty();
    assertThat(settings.peerHost()).isEqualTo("::");
    assertThat(settings.get(ClusterKeys.P2P_PORT)).isEqualTo(6335);
    assertThat(settings.get(ClusterKeys.CONTROL_PORT)).isZero();
    assertThat(settings.get(ClusterKeys.TRANSFER_BYTES_PER_SECOND)).isZero();
    assertThat(settings.get(ClusterKeys.BALANCE_MODE)).isEqualTo(BalanceMode.PLAN);
    assertThat(settings.get(ClusterKeys.RECOVERY_GRACE)).hasMinutes(10);
    assertThat(settings.get(ClusterKeys.BALANCE_MAX_TRANSFERS)).isEqualTo(2);
    assertThat(settings.get(ClusterKeys.ZONE)).isEmpty();
    assertThat(settings.get(ClusterKeys.MAX_SHARD_BYTES)).isZero();
    assertThat(settings.peerTls()).isEmpty();
    assertThat(settings.peerKeys()).isEqualTo(PeerApiKeys.NONE);
    assertThat(settings.get(ServiceKeys.ENFORCE_INTERNAL_AUTH)).isTrue();
    assertThat(settings.get(ClusterKeys.TICK_PERIOD)).hasMillis(100);
    assertThat(settings.get(ClusterKeys.COMPACT_WAL_ENTRIES)).isEqualTo(128);
    assertThat(settings.get(ClusterKeys.BOOTSTRAP_TIMEOUT)).hasSeconds(15);
    assertThat(settings.get(ClusterKeys.MAX_MESSAGE_QUEUE)).isEqualTo(100);
    assertThat(settings.get(ClusterKeys.SILENCE_LIMIT)).hasMillis(1500);
    assertThat(settings.get(ClusterKeys.MAX_VOTERS)).isEqualTo(5);
    assertThat(settings.get(ClusterKeys.GRPC_TIMEOUT)).hasMinutes(1);
    assertThat(settings.get(ClusterKeys.CONNECTION_TIMEOUT)).hasSeconds(2);
    assertThat(settings.get(ClusterKeys.RESHARDING_ENABLED)).isTrue();
  }

  @Test
  void aClusterIsSetUpByTheKeysOfQdrantAndTwoOfItsOwn() {
    write(
        "config/config.yaml",
        """
        cluster:
          enabled: true
          peer_id: 77
          p2p: {port: 7335, control_port: 7336}
          consensus: {tick_period_ms: 50, silence_limit_ms: 500, compact_wal_entries: 0}
          grpc_timeout_ms: 1000
        """);

    var settings = usable(Map.of()).settings();

    assertThat(settings.get(ClusterKeys.ENABLED)).isTrue();
    assertThat(settings.get(ClusterKeys.PEER_ID)).hasValue(77L);
    assertThat(settings.get(ClusterKeys.P2P_PORT)).isEqualTo(7335);
    assertThat(settings.get(ClusterKeys.CONTROL_PORT)).isEqualTo(7336);
    assertThat(settings.get(ClusterKeys.TICK_PERIOD)).isEqualTo(Duration.ofMillis(50));
    assertThat(settings.get(ClusterKeys.SILENCE_LIMIT)).isEqualTo(Duration.ofMillis(500));
    assertThat(settings.get(ClusterKeys.COMPACT_WAL_ENTRIES)).isZero();
    assertThat(settings.get(ClusterKeys.GRPC_TIMEOUT)).isEqualTo(Duration.ofSeconds(1));
    assertThat(faults(Map.of("QDRANT__CLUSTER__CONSENSUS__SILENCE_LIMIT_MS", "499"))).hasSize(1);
  }

  @Test
  void peersThatAreToTalkOverTlsNeedAllThreeFiles() {
    write("config/config.yaml", "cluster: {enabled: true, p2p: {enable_tls: true}}");
    var authority = TestCertificates.authority("ca");
    authority.issue("peer", "EC").write(folder);
    var needs = "cluster.p2p.enable_tls needs a certificate, its key and an authority, but ";

    assertThat(faults(tls("peer.crt", "none.pem", null)))
        .containsExactly(
            needs + "tls.key \"none.pem\" is no readable file, tls.ca_cert is not given");
    assertThat(faults(tls("peer.key", "peer.crt", "peer.key")))
        .containsExactly(
            needs
                + "tls.cert \"peer.key\" holds no certificate in PEM, tls.key \"peer.crt\" is no"
                + " RSA or EC key in PEM without a password, tls.ca_cert \"peer.key\" holds no"
                + " certificate in PEM");

    authority.issue("other", "EC").write(folder);
    assertThat(faults(tls("peer.crt", "other.key", "ca.crt")))
        .containsExactly(needs + "tls.key \"other.key\" is not the key of tls.cert \"peer.crt\"");

    assertThat(usable(tls("peer.crt", "peer.key", "ca.crt")).settings().peerTls())
        .contains(
            new TlsFiles(
                folder.resolve("peer.crt"),
                folder.resolve("peer.key"),
                Optional.of(folder.resolve("ca.crt")),
                Optional.of(Duration.ofHours(1))));
  }

  private static Map<String, String> tls(
      String certificate, String key, @Nullable String authority) {
    var variables = new HashMap<String, String>();
    variables.put("QDRANT__TLS__CERT", certificate);
    variables.put("QDRANT__TLS__KEY", key);
    if (authority != null) {
      variables.put("QDRANT__TLS__CA_CERT", authority);
    }
    return variables;
  }

  @Test
  void withoutAClusterNobodyAsksForCertificates() {
    assertThat(usable(Map.of("QDRANT__CLUSTER__P2P__ENABLE_TLS", "true")).settings().peerTls())
        .isEmpty();
  }

  @Test
  void settingsWithoutEffectAreNamedInOneNote() {
    assertThat(
            usable(Map.of("QDRANT__SERVICE__MAX_WORKERS", "4", "QDRANT__GPU__INDEXING", "1"))
                .notes())
        .contains("These settings have no effect in this version yet: gpu, service.max_workers");
  }

  @Test
  void disabledTelemetryIsNotReportedAsIgnored() {
    assertThat(usable(Map.of("QDRANT__TELEMETRY_DISABLED", "true")).notes())
        .noneMatch(note -> note.contains("telemetry_disabled"));
  }

  @Test
  void nullTurnsGrpcOffAndLeavesOthersAtTheirBuiltInValue() {
    write("config/config.yaml", "service: {grpc_port: null, http_port: null}");

    var settings = usable(Map.of()).settings();

    assertThat(settings.get(ServiceKeys.GRPC_PORT)).isEmpty();
    assertThat(settings.get(ServiceKeys.HTTP_PORT)).isEqualTo(6333);
  }

  @Test
  void aMissingFileOfTheCommandLineStopsTheStart() {
    assertThat(ConfigLoader.load(folder, Map.of(), Optional.of("nowhere.yaml")))
        .isEqualTo(
            new ConfigLoadResult.Invalid(
                List.of("Config file via --config-path is not found: nowhere.yaml")));
  }

  @Test
  void theHostOfAnImageSurvivesAFileAndYieldsToItsOwn() {
    var image = Map.of("SAMPO_DEFAULT__SERVICE__HOST", "::");
    write("config/config.yaml", "log_level: INFO");
    assertThat(usable(image).settings().keyless().hasHost()).isTrue();

    write("config/config.yaml", "service: {host: 127.0.0.1}");
    assertThat(usable(image).settings().get(ServiceKeys.HOST)).isEqualTo("127.0.0.1");
  }

  @Test
  void ofQdrantsLogFilterTheWordWithoutAModuleCounts() {
    assertThat(
            LogKeys.level(
                usable(Map.of("QDRANT__LOG_LEVEL", "raft=warn,debug")).settings().config()))
        .isEqualTo("DEBUG");
    assertThat(LogKeys.level(usable(Map.of("QDRANT__LOG_LEVEL", "off")).settings().config()))
        .isEqualTo("OFF");
    assertThat(faults(Map.of("QDRANT__LOG_LEVEL", "loud"))).hasSize(1);
  }

  @Test
  void bothNamesOfAThresholdAreKnown() {
    write("config/config.yaml", "storage: {optimizers: {indexing_threshold: 5}}");

    assertThat(usable(Map.of()).settings().defaults().optimizers().indexingThreshold())
        .isEqualTo(5);
  }

  @Test
  void nullRestoresAnOptimizerDefaultAndOverwritesNothing() {
    write("config/config.yaml", "storage: {optimizers: {flush_interval_sec: 9}}");
    write("config/local.yaml", "storage: {optimizers: {flush_interval_sec: null}}");

    var settings = usable(Map.of()).settings();

    assertThat(settings.defaults())
        .isEqualTo(
            new CollectionDefaults(
                null,
                1,
                null,
                1,
                true,
                null,
                null,
                null,
                HnswConfig.DEFAULTS,
                OptimizersConfig.DEFAULTS,
                WalConfig.DEFAULTS,
                null,
                null));
    assertThat(settings.optimizersOverwrite()).isEqualTo(OptimizersConfig.UNSET);
  }

  @Test
  void aBlankRecoveryModeIsOff() {
    var variable = "QDRANT__STORAGE__RECOVERY_MODE";

    assertThat(usable(Map.of(variable, " ")).settings().get(StorageKeys.RECOVERY_MODE)).isEmpty();
    assertThat(usable(Map.of(variable, "full")).settings().get(StorageKeys.RECOVERY_MODE))
        .hasValue("full");
  }

  @Test
  void anUnusablePathFailsWhileLoading() {
    for (var key :
        List.of(
            "STORAGE__STORAGE_PATH", "STORAGE__SNAPSHOTS_PATH", "SERVICE__STATIC_CONTENT_DIR")) {
      assertThatThrownBy(() -> usable(Map.of("QDRANT__" + key, "a\0b")))
          .as(key)
          .isInstanceOf(InvalidPathException.class);
    }
  }

  @Test
  void everyFileInConfIsUsableAndSaysNothingUnknown() throws IOException {
    var conf = Path.of("").toAbsolutePath().resolveSibling("conf");
    try (var files = Files.list(conf)) {
      assertThat(files.filter(file -> file.toString().endsWith(".yaml")))
          .isNotEmpty()
          .allSatisfy(file -> {
            var loaded = usable(Map.of(), Optional.of(file.toString()));
            assertThat(loaded.warnings()).isEmpty();
            assertThat(loaded.errors()).isEmpty();
          });
    }
  }

  @Test
  void theSampleFileHoldsTheBuiltInValues() {
    var conf = Path.of("").toAbsolutePath().resolveSibling("conf").resolve("config.yaml");

    assertThat(usable(Map.of(), Optional.of(conf.toString())).settings())
        .isEqualTo(usable(Map.of()).settings());
  }

  @Test
  void aFileThatCannotBeAccessedIsNotTakenForMissing() throws IOException {
    var file = Files.createDirectories(folder.resolve("config")).resolve("config.yaml");
    Files.createSymbolicLink(file, file.getFileName());

    assertThat(faults(Map.of())).singleElement().asString().contains("config.yaml cannot be read");
  }

  private ConfigLoadResult.Valid usable(Map<String, String> environment) {
    return usable(environment, Optional.empty());
  }

  private ConfigLoadResult.Valid usable(Map<String, String> environment, Optional<String> extra) {
    var loaded = ConfigLoader.load(folder, environment, extra);
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    return (ConfigLoadResult.Valid) loaded;
  }

  private List<String> faults(Map<String, String> environment) {
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Invalid.class);
    return ((ConfigLoadResult.Invalid) loaded).faults();
  }

  private void write(String name, String text) {
    try {
      var file = folder.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
