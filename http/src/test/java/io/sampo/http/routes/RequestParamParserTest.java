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
            "Deserialize error in query parameters: provided string was not `true` or `false` (parameter `wait`)");
    assertThatThrownBy(() -> RequestParamParser.writeOptions(query("ordering", "hard")))
        .hasMessageContaining("unknown variant `hard`");
  }

  @Test
  void aBadParameterIsNamed() {
    for (var name :
        new String[] {"wait", "ordering", "timeout", "consistency", "priority", "limit"}) {
      var call = query(name, "x");
      assertThatThrownBy(
              () -> {
                RequestParamParser.writeOptions(call);
                RequestParamParser.readOptions(call);
                RequestParamParser.recovery(call);
                RequestParamParser.number(call, "limit", 0);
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
        .isEqualTo(new ReadOptions(null, Duration.ofSeconds(7), RequestContext.INTERNAL));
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
    assertThat(RequestParamParser.missingShards(header("x-sampo-allow-partial", "False"))).isNull();
    assertThat(RequestParamParser.missingShards(header("x-sampo-allow-partial", "True")))
        .isNotNull();
    assertThatThrownBy(() -> RequestParamParser.missingShards(header("x-sampo-allow-partial", "1")))
        .hasMessageContaining("`true` or `false`");
  }

  @Test
  void readsMayPreferReplicasByAffinity() {
    var options =
        RequestParamParser.readOptions(
            header("x-qdrant-route-affinity", "session 5", "timeout", "7"));

    assertThat(options.context().headers().affinity()).isEqualTo("session 5");
    assertThat(options).isEqualTo(new ReadOptions(null, Duration.ofSeconds(7), options.context()));
  }

  @Test
  void fieldsArePaths() {
    assertThat(RequestParamParser.field(path("field_name", "a[].b")).text()).isEqualTo("a[].b");
    assertThatThrownBy(() -> RequestParamParser.field(path("field_name", "a b")))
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
