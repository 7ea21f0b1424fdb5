package io.sampo.node.cli;

/**
 * The names of the command-line options and environment variables that configure a connection,
 * either to the main server or to the source of an import.
 */
enum OptionNames {
  SERVER("--url", "--", "SAMPO_"),
  SOURCE("SOURCE", "--source-", "SAMPO_SOURCE_");

  private final String url;
  private final String optionPrefix;
  private final String variablePrefix;

  OptionNames(String url, String optionPrefix, String variablePrefix) {
    this.url = url;
    this.optionPrefix = optionPrefix;
    this.variablePrefix = variablePrefix;
  }

  /**
   * Replaces the option and environment variable names of {@link #SERVER} in the text with this
   * connection's names. For example, "--api-key" may become "--source-api-key".
   */
  String in(String text) {
    return text.replace("--url", url)
        .replaceAll("--(?=api-key|ca-cert|client-)", optionPrefix)
        .replace("SAMPO_", variablePrefix);
  }
}
