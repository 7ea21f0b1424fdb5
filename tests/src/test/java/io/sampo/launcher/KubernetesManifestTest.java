package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Tests that the Kubernetes manifests are consistent and that the commands they run exist. */
class KubernetesManifestTest {
  private static final String NAME_LABEL = "app.kubernetes.io/name";

  @ParameterizedTest
  @ValueSource(strings = {"sampo.yaml", "cluster.yaml"})
  void objectsBelongTogether(String file) {
    var manifest = KubernetesManifest.read(file);
    assertThat(manifest.objects())
        .allSatisfy(object -> {
          assertThat(at(object, "apiVersion")).isInstanceOf(String.class);
          assertThat(at(object, "metadata", "name")).asString().startsWith("sampo");
        });
    var set = manifest.all("StatefulSet").getFirst();
    var labels = at(set, "spec", "selector", "matchLabels");
    assertThat(labels).as("immutable, so as released").isEqualTo(Map.of(NAME_LABEL, "sampo"));
    assertThat(at(set, "spec", "template", "metadata", "labels", NAME_LABEL)).isEqualTo("sampo");
    assertThat(manifest.all("Service"))
        .allSatisfy(service -> assertThat(at(service, "spec", "selector")).isEqualTo(labels))
        .filteredOn(service -> "None".equals(((Map<?, ?>) at(service, "spec")).get("clusterIP")))
        .singleElement()
        .satisfies(service ->
            assertThat(at(service, "metadata", "name")).isEqualTo(at(set, "spec", "serviceName")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sampo.yaml", "cluster.yaml"})
  void theContainerStartsWhatThereIsAndProbesItsPorts(String file) {
    var container = KubernetesManifest.read(file).container();
    assertThat(Path.of(KubernetesManifest.command(at(container, "command")).getFirst()))
        .isExecutable();
    var ports =
        ((List<?>) at(container, "ports"))
            .stream().map(port -> at(port, "name")).collect(Collectors.toSet());
    for (var probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
      assertThat(ports).contains(at(container, probe, "httpGet", "port"));
    }
  }

  @Test
  void aFrozenPodIsKilledWithinAMinuteOfItsProbeWhileADrainHasHours() {
    var manifest = KubernetesManifest.read("cluster.yaml");
    var grace = "terminationGracePeriodSeconds";
    var set = manifest.all("StatefulSet").getFirst();
    assertThat(at(set, "spec", "template", "spec", grace)).isEqualTo(7200);
    for (var probe : List.of("startupProbe", "livenessProbe")) {
      assertThat((Integer) at(manifest.container(), probe, grace)).isBetween(1, 60);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sampo.yaml", "cluster.yaml"})
  void probesNeverRestartAPodThatIsOnlyUnready(String file) {
    var container = KubernetesManifest.read(file).container();
    assertThat(at(container, "startupProbe", "httpGet", "path")).isEqualTo("/livez");
    assertThat(at(container, "livenessProbe", "httpGet", "path")).isEqualTo("/livez");
  }

  /** Returns the value at a path of keys and list indexes; fails if there is none. */
  private static Object at(Object from, Object... path) {
    Object now = from;
    for (var step : path) {
      var next =
          now instanceof List<?> list ? list.get((Integer) step) : ((Map<?, ?>) now).get(step);
      if (next == null) {
        throw new AssertionError("no " + step + " in " + now);
      }
      now = next;
    }
    return now;
  }

  /** The objects in a Kubernetes manifest. */
  private record KubernetesManifest(List<Map<?, ?>> objects) {

    /** Reads a file of {@code k8s/}. */
    static KubernetesManifest read(String name) {
      var objects = new ArrayList<Map<?, ?>>();
      var text = Uncheck.get(() -> Files.readString(SampoProcess.inTree("k8s/" + name)));
      for (var object : new Load(LoadSettings.builder().build()).loadAllFromString(text)) {
        objects.add((Map<?, ?>) object);
      }
      return new KubernetesManifest(objects);
    }

    /** Returns the objects of the given kind. */
    List<Map<?, ?>> all(String kind) {
      return objects.stream().filter(object -> kind.equals(object.get("kind"))).toList();
    }

    Object container() {
      return at(all("StatefulSet").getFirst(), "spec", "template", "spec", "containers", 0);
    }

    /** Translates a container command to use this source tree's distribution. */
    static List<String> command(Object words) {
      var home = SampoProcess.inTree("node/target/dist") + "/";
      return ((List<?>) words)
          .stream().map(word -> word.toString().replaceFirst("^/sampo/", home)).toList();
    }
  }
}
