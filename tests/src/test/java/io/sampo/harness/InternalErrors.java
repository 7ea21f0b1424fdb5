package io.sampo.harness;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/**
 * The responses with status 500 that this process has received, other than those which the manual
 * lists. Each is a bug, even during an outage. Thread-safe.
 */
public final class InternalErrors {
  private static final int MAX_KINDS = 100;

  /** The errors that keep the status 500, as in Qdrant, and those of damaged files. */
  private static final Pattern DOCUMENTED =
      Pattern.compile(
          String.join(
              "|",
              "leader is not established",
              "Waiting for consensus operation commit failed",
              "Failed to apply update with Strong ordering",
              "peer \\d+ has no replica of shard",
              "Could not get telemetry from cluster",
              "InferenceService URL not configured",
              "Http request error",
              "Failed to [A-Za-z ]+,  ", // a replica is set aside, or in recovery mode
              "damaged",
              "cannot be read or written"));

  /** The first request for each error text, in which numbers are masked. */
  private static final Map<String, String> SEEN = new ConcurrentSkipListMap<>();

  private InternalErrors() {}

  /** Notes a response. A gRPC call counts with 500 if its status is {@code INTERNAL}. */
  public static void note(String request, int status, String text) {
    if (status == 500 && !DOCUMENTED.matcher(text).find() && SEEN.size() < MAX_KINDS) {
      SEEN.putIfAbsent(text.replaceAll("\\d[\\d.eE-]*", "N"), request + " got 500: " + text);
    }
  }

  /** Returns one line for each kind of error since the last call. */
  public static List<String> drain() {
    return SEEN.keySet().stream().map(SEEN::remove).toList();
  }
}
