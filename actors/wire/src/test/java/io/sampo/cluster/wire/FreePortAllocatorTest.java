package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Allocates only a few ports: each is bound briefly, and could be one of a test in another JVM. */
class FreePortAllocatorTest {
  @Test
  void portsAreUniqueAndOutsideTheEphemeralRange() {
    assertThat(next(10)).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
  }

  @Test
  void aPortInUseIsSkipped() throws IOException {
    try (var taken =
        new ServerSocket(FreePortAllocator.next(), 1, InetAddress.getLoopbackAddress())) {
      var candidates = IntStream.of(taken.getLocalPort(), FreePortAllocator.next()).iterator();

      assertThat(FreePortAllocator.firstFree(candidates::nextInt))
          .isNotEqualTo(taken.getLocalPort());
    }
  }

  private static List<Integer> next(int count) {
    return Stream.generate(FreePortAllocator::next).limit(count).toList();
  }
}
