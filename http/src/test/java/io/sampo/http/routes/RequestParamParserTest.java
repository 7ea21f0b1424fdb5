package io.sampo.http.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.shard.model.WriteOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestParamParserTest {
  @Test
  void writesDoNotWaitUnlessAsked() {
    assertThat(RequestParamParser.writeOptions(query()))
        .isEqualTo(new WriteOptions(false, WriteOptions.Ordering.WEAK, null));
    assertThat(
            RequestParamParser.writeOptions(
                query("wait", "true", "ordering", "strong", "timeout", "0")))
        .isEqualTo(new WriteOptions(true, WriteOptions.Ordering.STRONG, Duration.ZERO));
  }

  @Test
  void wordsThatNobodyKnowsAreMalformed() {
    assertThatThrownBy(() -> RequestParamParser.writeOptions(query("wait", "1")))
        .hasMessage(
            "Deserialize error in query parameters: provided string was not `true` or `false`");
    assertThatThrownBy(() -> RequestParamParser.writeOptions(query("ordering", "hard")))
        .hasMessageContaining("unknown variant `hard`");
  }

  @Test
  void consistencyIsANumberOfReplicasOrALevel() {
    assertThat(consistency("3")).isEqualTo(new Consistency.Factor(3));
    assertThat(consistency("quorum")).isEqualTo(new Consistency.Level(Consistency.Name.QUORUM));
    assertThat(consistency("")).isNull();
    for (var bad : new String[] {"0", "-1", "most", "1.5"}) {
      assertThatThrownBy(() -> consistency(bad))
          .hasMessageContaining("read consistency query parameter value '" + bad + "'");
    }
  }

  private static @Nullable Consistency consistency(String text) {
    return RequestParamParser.readOptions(query("consistency", text)).consistency();
  }

  @Test
  void zeroSecondsAreAWrongTypeForReadsAndABrokenRuleForCollections() {
    assertThatThrownBy(() -> RequestParamParser.readOptions(query("timeout", "0")))
        .hasMessageStartingWith("Deserialize error");
    assertThatThrownBy(() -> RequestParamParser.timeout(query("timeout", "0")))
        .hasMessage(
            "Validation error in query parameters: [timeout: value 0 invalid, must be 1 or"
                + " larger]");
    assertThatThrownBy(() -> RequestParamParser.timeout(query("timeout", "-1")))
        .hasMessageContaining("invalid digit found in string");
    assertThat(RequestParamParser.readOptions(query("timeout", "7")))
        .isEqualTo(new ReadOptions(null, Duration.ofSeconds(7)));
    assertThat(RequestParamParser.timeout(query("timeout", "18446744073709551615"))).isPositive();
  }

  @Test
  void newCollectionsHaveStricterNamesThanOldOnes() {
    assertThat(RequestParamParser.collection(path("collection_name", "a:b"))).isEqualTo("a:b");
    assertThatThrownBy(() -> RequestParamParser.newCollection(path("collection_name", "a:b")))
        .hasMessage(
            "Validation error in path parameters: [collection_name: collection name cannot contain"
                + " \":\" char]");
    assertThatThrownBy(() -> RequestParamParser.collection(path("collection_name", "a/b")))
        .hasMessageContaining("cannot contain \"/\" char");
  }

  @Test
  void readsArePartialOnlyOnRequest() {
    assertThat(RequestParamParser.missingShards(query())).isNull();
    assertThat(RequestParamParser.missingShards(query("allow_partial", "false"))).isNull();
    assertThat(RequestParamParser.missingShards(query("allow_partial", "true"))).isNotNull();
    assertThat(MissingShards.ifAllowed("False")).isNull();
    assertThat(MissingShards.ifAllowed("True")).isNotNull();
    assertThatThrownBy(() -> MissingShards.ifAllowed("1"))
        .hasMessageContaining("`true` or `false`");
  }

  @Test
  void readsMayPreferReplicasByAffinity() {
    var call = new RestCall(Map.of(), Map.of("timeout", "7"), "", "session 5", new byte[0]);
    assertThat(RequestParamParser.readOptions(call))
        .isEqualTo(new ReadOptions(null, Duration.ofSeconds(7), "session 5", null));
  }

  @Test
  void fieldsArePaths() {
    assertThat(RequestParamParser.field(path("field_name", "a[].b")).text()).isEqualTo("a[].b");
    assertThatThrownBy(() -> RequestParamParser.field(path("field_name", "a b")))
        .hasMessage("Deserialize error in path parameters: Invalid json path: 'a b'");
  }

  private static RestCall query(String... pairs) {
    return new RestCall(Map.of(), map(pairs), "", null, new byte[0]);
  }

  private static RestCall path(String... pairs) {
    return new RestCall(map(pairs), Map.of(), "", null, new byte[0]);
  }

  private static Map<String, String> map(String... pairs) {
    var map = new HashMap<String, String>();
    for (int i = 0; i < pairs.length; i += 2) {
      map.put(pairs[i], pairs[i + 1]);
    }
    return map;
  }
}
