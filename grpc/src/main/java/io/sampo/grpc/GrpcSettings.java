package io.sampo.grpc;

import io.sampo.cluster.access.Entrance;
import io.sampo.storage.memory.MemoryBudget;

/**
 * Where the gRPC interface listens and what it says of itself.
 *
 * @param port 0 = any free one
 * @param title told by HealthCheck
 * @param version of the interface, which official clients compare with their own
 * @param commit 40 hexadecimal digits, told by HealthCheck
 * @param maxMessageBytes largest request, before and after decompression
 * @param maxCalls answered at a time; more are refused
 * @param memory the budget that calls reserve from
 * @param entrance what clients pass before they are heard
 */
public record GrpcSettings(
    String host,
    int port,
    String title,
    String version,
    String commit,
    int maxMessageBytes,
    int maxCalls,
    MemoryBudget memory,
    Entrance entrance) {

  /** As many as 64 connections may have open, far above what the pools behind can work on. */
  public static final int DEFAULT_MAX_CALLS = 16_384;

  /** Twice what a client sends that puts 32 MB of vectors into one request. */
  public static final int DEFAULT_MAX_MESSAGE_BYTES = 64 << 20;

  public GrpcSettings {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("not a port: " + port);
    }
    if (maxCalls < 1) {
      throw new IllegalArgumentException("one call must fit");
    }
    if (maxMessageBytes < 1) {
      throw new IllegalArgumentException("not a size of messages: " + maxMessageBytes);
    }
  }

  /** With the usual bound for calls in flight. */
  public static GrpcSettings of(
      String host,
      int port,
      String title,
      String version,
      String commit,
      int maxMessageBytes,
      MemoryBudget memory,
      Entrance entrance) {
    return new GrpcSettings(
        host, port, title, version, commit, maxMessageBytes, DEFAULT_MAX_CALLS, memory, entrance);
  }
}
