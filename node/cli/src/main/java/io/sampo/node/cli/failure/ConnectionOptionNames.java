package io.sampo.node.cli.failure;

/**
 * The names of the command-line options and environment variables that configure a connection,
 * either to the main server or to the source of an import.
 */
public enum ConnectionOptionNames {
  SERVER,
  SOURCE;

  /**
   * Adapts a message to this connection by replacing the option and environment variable names in
   * it. For example, "--api-key" becomes "--source-api-key" for the source of an import.
   */
  public String in(String text) {
    return switch (this) {
      case SERVER -> text;
      case SOURCE ->
          text.replace("--url", "SOURCE")
              .replaceAll("--(?=api-key|ca-cert|client-)", "--source-")
              .replace("SAMPO_", "SAMPO_SOURCE_");
    };
  }
}
