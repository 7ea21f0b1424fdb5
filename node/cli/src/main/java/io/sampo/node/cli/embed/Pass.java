package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** What one pass over the collection has found and written. */
final class Pass {
  private static final int MAX_EXAMPLES = 10;

  /** Points that lacked the vector. */
  long lacking;

  /** Points whose text was edited after its vector was stored. */
  long outdated;

  long stored;

  /** Points whose update was skipped, because a client had written them since they were read. */
  long changed;

  long withoutText;
  long rejected;
  final List<EmbedReport.Reject> examples = new ArrayList<>();

  void reject(JsonNode shardKey, Object id, String reason) {
    if (rejected++ < MAX_EXAMPLES) {
      examples.add(new EmbedReport.Reject(id, shardKey.isNull() ? null : shardKey, reason));
    }
  }

  boolean sawEdits() {
    return outdated + changed > 0;
  }

  /** Returns true if there was nothing to write. */
  boolean isSettled() {
    return stored == 0 && !sawEdits();
  }
}
