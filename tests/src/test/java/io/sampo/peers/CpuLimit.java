package io.sampo.peers;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A control group that limits one peer's CPU, as a pod's limit does. The peer starts with the
 * default JVM options and timeouts, since its compilers are what uses up the quota. It needs root.
 */
public final class CpuLimit implements AutoCloseable {
  private static final Path V1_ROOT = Path.of("/sys/fs/cgroup/cpu");
  private static final Path V2_ROOT = Path.of("/sys/fs/cgroup");
  private static final long PERIOD_MICROS = 100_000;

  private final Peer peer;
  private final Path group;

  /** Limits the peer from its next start. A high weight gives it its quota on a busy machine. */
  public CpuLimit(Peer peer, double cores) throws IOException {
    this.peer = peer;
    boolean isV1 = Files.exists(V1_ROOT.resolve("cpu.cfs_quota_us"));
    var name = "sampo-test-%d-%d".formatted(ProcessHandle.current().pid(), peer.p2pPort());
    group = Files.createDirectory((isV1 ? V1_ROOT : V2_ROOT).resolve(name));
    var quota = Long.toString(Math.round(cores * PERIOD_MICROS));
    if (isV1) {
      Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
      Files.writeString(group.resolve("cpu.cfs_quota_us"), quota);
      Files.writeString(group.resolve("cpu.shares"), "8192");
    } else {
      Files.writeString(group.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
      Files.writeString(group.resolve("cpu.weight"), "800");
    }
    var launcher = peer.process().folder().resolve("limited-sampo");
    Files.writeString(
        launcher,
        """
        #!/bin/sh
        echo $$ >'%s/cgroup.procs' || exit
        unset JAVA_OPTS SAMPO_JAVA_OPTS QDRANT__STORAGE__WARM_UP
        unset QDRANT__CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC
        exec '%s' "$@"
        """
            .formatted(group, SampoProcess.launcher()));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    peer.process().launcher(launcher);
  }

  /** Returns true if the kernel has ever had to stop the peer. */
  public boolean hasThrottled() throws IOException {
    return Files.readAllLines(group.resolve("cpu.stat")).stream()
        .anyMatch(line -> line.matches("nr_throttled [1-9]\\d*"));
  }

  /** Kills the peer, because only an empty group can be removed. */
  @Override
  public void close() throws IOException {
    if (peer.process().isAlive()) {
      peer.kill();
    }
    Files.delete(group);
  }
}
