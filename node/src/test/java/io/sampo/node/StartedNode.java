package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePorts;
import io.sampo.node.config.Configuration;
import io.sampo.node.config.LoadResult;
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
    int rest = FreePorts.next();
    int grpc = FreePorts.next();
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    environment.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(rest));
    environment.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpc));
    var loaded = Configuration.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(LoadResult.Valid.class);
    var nothing =
        new Arguments(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            false,
            false);
    var node =
        Node.start(((LoadResult.Valid) loaded).settings(), ClusterArguments.of(nothing, false));
    return new StartedNode(node, rest, grpc);
  }

  @Override
  public void close() {
    node.stop();
  }
}
