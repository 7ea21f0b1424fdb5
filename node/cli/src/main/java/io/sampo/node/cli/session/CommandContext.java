package io.sampo.node.cli.session;

import io.sampo.node.cli.terminal.Terminal;
import io.sampo.runtime.Ticker;
import java.util.Map;

/** The terminal, environment variables and clock that a CLI command uses. */
public record CommandContext(Terminal terminal, Map<String, String> environment, Ticker ticker) {}
