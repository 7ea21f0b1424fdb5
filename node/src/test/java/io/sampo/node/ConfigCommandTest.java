package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCommandTest {
  @TempDir Path folder;

  private static CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(ConfigCommand.class, Map.of("SAMPO_URL", ""), line.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "service: {http_prot: 1}         | 0 | warning: ",
        "service: {http_port: many}      | 2 | service.http_port",
        "service: {apikey: hidden}       | 2 | service.apikey",
        "service: {key: hidden}          | 2 | service.key",
        "service: {token: hidden}        | 2 | service.token",
        "service: {secret: hidden}       | 2 | service.secret",
        "service: {master_key_file: a}   | 2 | service.master_key_file",
        "cluster: {p2p: {token: hidden}} | 2 | cluster.p2p.token",
        "token: hidden                   | 2 | token",
        "{key: &k hidden, service: {api_key: *k}} | 0 | warning: ",
        "service: {keep_alive: 1}        | 0 | warning: ",
        "storage: {default_shard_key: a} | 0 | warning: ",
        "service: {enable_tls: true}     | 2 | tls.cert",
        "service: {grpc_port: 6333}      | 2 | service.grpc_port are both 6333",
        "service: [                      | 2 | c.yaml"
      })
  void reportsWhatAStartWould(String yaml, int exit, String text) throws Exception {
    var line = "config check --config-path " + Files.writeString(folder.resolve("c.yaml"), yaml);

    assertThat(run(line).assertExit(exit, text).err()).doesNotContain("hidden");
    assertThat(run(line + " --json").assertExit(exit).json().path("valid").asBoolean())
        .isEqualTo(exit == 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "storage: {storage_path: '%s'}       | storage.storage_path",
        "storage: {storage_path: '%s/below'} | storage.storage_path",
        "storage: {snapshots_path: '%s'}     | storage.snapshots_path",
        "audit: {enabled: true, dir: '%s'}   | audit.dir"
      })
  void aFileIsNoFolder(String yaml, String key) throws Exception {
    var file = folder.resolve("c.yaml");
    Files.writeString(file, yaml.formatted(file));

    run("config check --config-path " + file).assertExit(2, key, file + " is not a folder");
  }

  @Test
  void hasCompletion() throws Exception {
    assertThat(run("completion").assertExit(0).out())
        .contains("sampo_config_check", "--config-path");
  }
}
