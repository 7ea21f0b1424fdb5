package io.sampo.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.archive.ArchiveCalls;
import io.sampo.cluster.recorded.GoldenFile;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each recorded line has a call's name, "request" or "response", and the message's JSON. */
class RecordedCallsTest {
  private static final List<String> FAMILIES =
      List.of("incremental.BackupCalls", "restore.RestoreCalls", "archive.ArchiveCalls");

  private static Map<String, PeerCodec<?>> codecs() throws ReflectiveOperationException {
    var codecs = new TreeMap<String, PeerCodec<?>>();
    for (var family : FAMILIES) {
      for (var field : Class.forName("io.sampo.cluster.backup." + family).getDeclaredFields()) {
        field.setAccessible(true);
        if (field.get(null) instanceof PeerCall<?, ?> call) {
          assertThat(call.service()).isEqualTo(PeerRpcService.BACKUP);
          assertThat(codecs.put(call.name() + "\trequest", call.request()))
              .as("another call named %s", call.name())
              .isNull();
          codecs.put(call.name() + "\tresponse", call.response());
        }
      }
    }
    return codecs;
  }

  private static <T> String rewrite(PeerCodec<T> codec, String json) {
    return new String(codec.write(codec.read(json.getBytes(UTF_8))), UTF_8);
  }

  @Test
  void everyCallIsReadAndWrittenAsRecorded() throws ReflectiveOperationException {
    var codecs = codecs();
    var recorded = new TreeSet<String>();
    for (var line : GoldenFile.lines("backup-calls")) {
      var key = line.substring(0, line.lastIndexOf('\t'));
      var json = line.substring(key.length() + 1);
      recorded.add(key);

      assertThat(rewrite(Objects.requireNonNull(codecs.get(key), key), json)).isEqualTo(json);
    }
    assertThat(recorded).containsExactlyElementsOf(codecs.keySet());
  }

  @Test
  void aFailureTravelsAsARejection() {
    var codec = ArchiveCalls.FLUSH.response();
    var peer = new PeerId(7);
    var gone = new Rejection.NotFound("gone");

    var internal = codec.writeFailure(peer, new IllegalStateException("broken")).orElseThrow();
    var rejected = codec.writeFailure(peer, new RejectedException(gone)).orElseThrow();

    assertThat(new String(internal, UTF_8))
        .isEqualTo(
            "{\"result\":null,\"error\":{\"kind\":\"internal\",\"what\":\"peer 7: broken\",\"more\":\"\",\"millis\":0}}");
    assertThat(new String(rejected, UTF_8))
        .isEqualTo(
            "{\"result\":null,\"error\":{\"kind\":\"not_found\",\"what\":\"gone\",\"more\":\"\",\"millis\":0}}");
    assertThatThrownBy(() -> codec.read(rejected))
        .isInstanceOfSatisfying(
            RejectedException.class, error -> assertThat(error.rejection()).isEqualTo(gone));
  }
}
