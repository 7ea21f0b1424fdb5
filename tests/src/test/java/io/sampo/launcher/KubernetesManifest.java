package io.sampo.launcher;

import io.sampo.contract.SampoProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The objects in a Kubernetes manifest. */
record KubernetesManifest(String name, List<Map<?, ?>> objects) {

  /** Reads a file of {@code k8s/}. */
  static KubernetesManifest read(String name) {
    var objects = new ArrayList<Map<?, ?>>();
    var text = Uncheck.get(() -> Files.readString(folder().resolve(name)));
    for (var object : new Load(LoadSettings.builder().build()).loadAllFromString(text)) {
      objects.add((Map<?, ?>) object);
    }
    return new KubernetesManifest(name, objects);
  }

  static Path folder() {
    return SampoProcess.inTree("k8s");
  }

  /** Returns the distribution directory, which is {@code /sampo} in a pod. */
  static Path home() {
    return SampoProcess.inTree("node/target/dist");
  }

  /** Returns the objects of the given kind. */
  List<Map<?, ?>> all(String kind) {
    return objects.stream().filter(object -> kind.equals(object.get("kind"))).toList();
  }

  /** Returns the value at a path of keys and list indexes; fails if there is none. */
  static Object at(Object from, Object... path) {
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

  Object container() {
    return at(all("StatefulSet").getFirst(), "spec", "template", "spec", "containers", 0);
  }

  /** Translates a container command to use this source tree's distribution. */
  static List<String> command(Object words) {
    return ((List<?>) words)
        .stream().map(word -> ((String) word).replaceFirst("^/sampo/", home() + "/")).toList();
  }
}
