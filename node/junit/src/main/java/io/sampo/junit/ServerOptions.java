package io.sampo.junit;

import io.sampo.junit.process.ServerProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What a test asks for. Tests share servers only if their options are equal.
 *
 * @param variables the settings, as environment variables
 */
record ServerOptions(
    int peers,
    Map<String, String> variables,
    String javaOptions,
    Sampo.Scope scope,
    Sampo.Reset reset) {
  /** The default number of Raft's voters. More peers would add nothing to a test of failover. */
  private static final int MAX_PEERS = 5;

  private static final Pattern KEY = Pattern.compile("[\\w-]+(\\.[\\w-]+)*");

  /** Matches the variables that the extension sets, or with which it could not reach the server. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "QDRANT__(SERVICE__(HOST|HTTP_PORT|GRPC_PORT|ENABLE_TLS)|STORAGE__(STORAGE|SNAPSHOTS)_PATH"
              + "|CLUSTER__(ENABLED|CONSENSUS__MAX_VOTERS|P2P__(HOST|PORT|CONTROL_PORT|ENABLE_TLS)))");

  ServerOptions {
    if (peers < 1 || peers > MAX_PEERS) {
      throw new IllegalArgumentException("peers must be 1 to " + MAX_PEERS + ", but is " + peers);
    }
    variables = Map.copyOf(variables);
  }

  ServerOptions withSetting(String key, String value) {
    var variable = ServerProcess.variable(key);
    if (!KEY.matcher(key).matches()) {
      throw new IllegalArgumentException("'" + key + "' is not a key such as service.api_key");
    }
    if (RESERVED.matcher(variable).matches()) {
      throw new IllegalArgumentException(key + " is chosen by the extension, and cannot be set");
    }
    var more = new HashMap<>(variables);
    more.put(variable, value);
    return new ServerOptions(peers, more, javaOptions, scope, reset);
  }
}
