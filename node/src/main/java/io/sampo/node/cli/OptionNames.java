package io.sampo.node.cli;

/** The names of the options and variables that describe one connection. */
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

  /** Replaces the names of {@link #SERVER} in a text with those of this connection. */
  String in(String text) {
    return text.replace("--url", url)
        .replaceAll("--(?=api-key|ca-cert|client-)", optionPrefix)
        .replace("SAMPO_", variablePrefix);
  }
}
