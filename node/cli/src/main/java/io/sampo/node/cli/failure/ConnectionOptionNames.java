package io.sampo.node.cli.failure;

/**
 * The names of the command-line options and environment variables that configure a connection,
 * either to the main server or to the source of an import.
 */
public enum ConnectionOptionNames {
  SERVER("--url", "--", "SAMPO_"),
  SOURCE("SOURCE", "--source-", "SAMPO_SOURCE_");

  private final String url;
  private final String optionPrefix;
  private final String variablePrefix;

  ConnectionOptionNames(String url, String optionPrefix, String variablePrefix) {
    this.url = url;
    this.optionPrefix = optionPrefix;
    this.variablePrefix = variablePrefix;
  }

  /**
   * Adapts a message to this connection by replacing the option and environment variable names in
   * it. For example, "--api-key" becomes "--source-api-key" for the source of an import.
   */
  public String in(String text) {
    return text.replace("--url", url)
        .replaceAll("--(?=api-key|ca-cert|client-)", optionPrefix)
        .replace("SAMPO_", variablePrefix);
  }
}
