package io.sampo.node.config;

/** Where a configuration value came from. */
sealed interface ConfigOrigin {
  /** A line of a file; lines count from 1. */
  record InFile(String file, int line) implements ConfigOrigin {}

  /** An environment variable. */
  record InEnvironment(String variable) implements ConfigOrigin {}

  /** Describes the location for an error message. */
  default String describe() {
    return switch (this) {
      case InFile(var file, var line) -> file + ":" + line;
      case InEnvironment(var variable) -> "environment " + variable;
    };
  }
}
