package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A full in-process node on free ports, configured from its folder. */
record StartedNode(Node node, int restPort, int grpcPort) implements AutoCloseable {

  static StartedNode start(Path folder, Map<String, String> variables)
      throws IOException, StartFailure {
    int rest = FreePortAllocator.next();
    int grpc = FreePortAllocator.next();
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    environment.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(rest));
    environment.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpc));
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    var nothing =
        new CommandLineArguments(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            false,
            false);
    var node =
        Node.start(
            ((ConfigLoadResult.Valid) loaded).settings(), ClusterArguments.of(nothing, false));
    return new StartedNode(node, rest, grpc);
  }

  @Override
  public void close() {
    node.stop();
  }
}
