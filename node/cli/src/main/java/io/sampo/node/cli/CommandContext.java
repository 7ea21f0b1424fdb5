package io.sampo.node.cli;

import io.sampo.runtime.Ticker;
import java.util.Map;

/** The terminal, environment variables and clock that a CLI command uses. */
record CommandContext(Terminal terminal, Map<String, String> environment, Ticker ticker) {}
