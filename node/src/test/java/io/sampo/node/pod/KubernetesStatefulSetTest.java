package io.sampo.node.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.admin.ScriptedServer;
import io.sampo.node.pod.StatefulSet.InaccessibleException;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests reading a StatefulSet from a scripted Kubernetes API. */
class KubernetesStatefulSetTest {
  private static final String GET_SET = "GET /apis/apps/v1/namespaces/prod/statefulsets/db";

  @AutoClose private final ScriptedServer api = new ScriptedServer();
  private final StatefulSet set =
      new KubernetesStatefulSet(
          "db",
          Map.of(
              "POD_NAMESPACE",
              "prod",
              "VOLUME_NAME",
              "data",
              "KUBERNETES_PROXY",
              api.url().toString()));

  @Test
  void desiredOrdinalsFollowTheSpec() throws Exception {
    api.raw(GET_SET, 200, "{'spec': {'replicas': 2}}");
    api.raw(GET_SET, 200, "{'spec': {'replicas': 2, 'ordinals': {'start': 5}}}");
    api.raw(GET_SET, 200, "{'spec': {'replicas': 2}, 'metadata': {'deletionTimestamp': 'now'}}");

    assertThat(set.desiredOrdinals()).containsOnly(0, 1);
    assertThat(set.desiredOrdinals()).containsOnly(5, 6);
    assertThat(set.desiredOrdinals()).isEmpty();
  }

  @Test
  void claimsOfOtherSetsAreIgnored() throws Exception {
    api.raw(GET_SET, 200, "{'spec': {'selector': {'matchLabels': {'app': 'db'}}}}");
    api.raw(
        "GET /api/v1/namespaces/prod/persistentvolumeclaims",
        200,
        "{'items': [{'metadata': {'name': 'data-db-12'}}, {'metadata': {'name': 'data-db-2-0'}}]}");

    assertThat(set.claimedOrdinals()).containsOnly(12);
  }

  @Test
  void serverErrorsAreTransientAndDenialsAreNot() {
    api.raw(GET_SET, 503, "{}");
    api.raw(GET_SET, 403, "{}");

    assertThatThrownBy(set::desiredOrdinals).isExactlyInstanceOf(IOException.class);
    assertThatThrownBy(set::desiredOrdinals).isInstanceOf(InaccessibleException.class);
  }

  @Test
  void missingVariableIsNamed() {
    assertThatThrownBy(new KubernetesStatefulSet("db", Map.of())::desiredOrdinals)
        .hasMessage("POD_NAMESPACE is not set");
  }
}
