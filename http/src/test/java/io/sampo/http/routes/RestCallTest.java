package io.sampo.http.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.shard.model.WriteOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RestCallTest {
  @Test
  void writesDoNotWaitUnlessAsked() {
    assertThat(query().writeOptions())
        .isEqualTo(new WriteOptions(false, WriteOptions.Ordering.WEAK, null));
    assertThat(query("wait", "true", "ordering", "strong", "timeout", "0").writeOptions())
        .isEqualTo(new WriteOptions(true, WriteOptions.Ordering.STRONG, Duration.ZERO));
  }

  @Test
  void wordsThatNobodyKnowsAreMalformed() {
    assertThatThrownBy(() -> query("wait", "1").writeOptions())
        .hasMessage(
            "Deserialize error in query parameters: provided string was not `true` or `false` (parameter `wait`)");
    assertThatThrownBy(() -> query("ordering", "hard").writeOptions())
        .hasMessageContaining("unknown variant `hard`");
  }

  @Test
  void aBadParameterIsNamed() {
    for (var name :
        new String[] {"wait", "ordering", "timeout", "consistency", "priority", "limit"}) {
      var call = query(name, "x");
      assertThatThrownBy(
              () -> {
                call.writeOptions();
                call.readOptions();
                call.recovery();
                call.number("limit", 0);
              })
          .hasMessageEndingWith(" (parameter `" + name + "`)");
    }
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
    return query("consistency", text).readOptions().consistency();
  }

  @Test
  void zeroSecondsAreAWrongTypeForReadsAndABrokenRuleForCollections() {
    assertThatThrownBy(() -> query("timeout", "0").readOptions())
        .hasMessageStartingWith("Deserialize error");
    assertThatThrownBy(() -> query("timeout", "0").timeout())
        .hasMessage(
            "Validation error in query parameters: [timeout: value 0 invalid, must be 1 or"
                + " larger]");
    assertThatThrownBy(() -> query("timeout", "-1").timeout())
        .hasMessageContaining("invalid digit found in string");
    assertThat(query("timeout", "7").readOptions())
        .isEqualTo(new ReadOptions(null, Duration.ofSeconds(7), RequestContext.INTERNAL));
    assertThat(query("timeout", "18446744073709551615").timeout()).isPositive();
  }

  @Test
  void newCollectionsHaveStricterNamesThanOldOnes() {
    assertThat(path("collection_name", "a:b").collection()).isEqualTo("a:b");
    assertThatThrownBy(() -> path("collection_name", "a:b").newCollection())
        .hasMessage(
            "Validation error in path parameters: [collection_name: collection name cannot contain"
                + " \":\" char]");
    assertThatThrownBy(() -> path("collection_name", "a/b").collection())
        .hasMessageContaining("cannot contain \"/\" char");
  }

  @Test
  void readsArePartialOnlyOnRequest() {
    assertThat(query().missingShards()).isNull();
    assertThat(query("allow_partial", "false").missingShards()).isNull();
    assertThat(query("allow_partial", "true").missingShards()).isNotNull();
    assertThat(header("x-sampo-allow-partial", "False").missingShards()).isNull();
    assertThat(header("x-sampo-allow-partial", "True").missingShards()).isNotNull();
    assertThatThrownBy(() -> header("x-sampo-allow-partial", "1").missingShards())
        .hasMessageContaining("`true` or `false`");
  }

  @Test
  void readsMayPreferReplicasByAffinity() {
    var options = header("x-qdrant-route-affinity", "session 5", "timeout", "7").readOptions();

    assertThat(options.context().headers().affinity()).isEqualTo("session 5");
    assertThat(options).isEqualTo(new ReadOptions(null, Duration.ofSeconds(7), options.context()));
  }

  @Test
  void fieldsArePaths() {
    assertThat(path("field_name", "a[].b").field().text()).isEqualTo("a[].b");
    assertThatThrownBy(() -> path("field_name", "a b").field())
        .hasMessage("Deserialize error in path parameters: Invalid json path: 'a b'");
  }

  private static RestCall header(String name, String value, String... query) {
    var headers = RequestHeaders.of(Map.of(name, value)::get);
    return RestCalls.of(Map.of(), map(query), "", "", RestCalls.context(Rights.ALL, headers));
  }

  private static RestCall query(String... pairs) {
    return RestCalls.of(Map.of(), map(pairs), "", "", RequestContext.INTERNAL);
  }

  private static RestCall path(String... pairs) {
    return RestCalls.of(map(pairs), Map.of(), "", "", RequestContext.INTERNAL);
  }

  private static Map<String, String> map(String... pairs) {
    var map = new HashMap<String, String>();
    for (int i = 0; i < pairs.length; i += 2) {
      map.put(pairs[i], pairs[i + 1]);
    }
    return map;
  }
}
