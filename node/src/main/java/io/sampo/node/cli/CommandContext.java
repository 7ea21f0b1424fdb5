package io.sampo.node.cli;

import io.sampo.node.admin.Ticker;
import java.util.Map;

/** What a command takes from its process. */
record CommandContext(Terminal terminal, Map<String, String> environment, Ticker ticker) {}
