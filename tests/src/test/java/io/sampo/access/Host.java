package io.sampo.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Program;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A machine with a network of its own, which reaches only the hosts that are linked to it. */
final class Host implements AutoCloseable {
  /** Keeps the namespace alive, and ends with this JVM because its input closes. */
  private final Process holder;

  private int links;

  Host() throws IOException {
    holder =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link set lo up && echo && exec cat")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertThat(holder.getInputStream().read())
        .as("a network namespace, which needs root")
        .isEqualTo('\n');
  }

  /** Connects another host by a cable. Both addresses are IPv4 in CIDR notation. */
  void link(String own, Host other, String others) {
    var near = "eth" + links++;
    var far = "eth" + other.links++;
    ip("link add %s type veth peer name %s netns %d".formatted(near, far, other.holder.pid()));
    connect(near, own, others);
    other.connect(far, others, own);
  }

  private void connect(String device, String own, String others) {
    ip("address add %s dev %s".formatted(own, device));
    ip("link set %s up".formatted(device));
    ip("route add %s dev %s".formatted(others.split("/")[0], device));
  }

  private void ip(String arguments) {
    assertThat(run(List.of(("ip " + arguments).split(" ")))).isEmpty();
  }

  /** Returns a command that runs on this host. */
  List<String> enter(List<String> command) {
    var entered = new ArrayList<>(List.of("nsenter", "--net", "--target", "" + holder.pid()));
    entered.addAll(command);
    return entered;
  }

  /** Runs a command, and returns its output and its errors. */
  String run(List<String> command) {
    return Program.of(enter(command)).run().output();
  }

  /** Sends a request, and returns the response with its head, or the error. */
  String curl(String url, List<String> options) {
    var command = new ArrayList<>(List.of("curl", "-isSk", "--noproxy", "*", "-m", "120", url));
    command.addAll(options);
    return run(command);
  }

  @Override
  public void close() {
    holder.destroyForcibly().onExit().join();
  }
}
