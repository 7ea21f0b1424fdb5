package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sampo.node.config.PeerUri;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterArgumentsTest {
  private static final String ME = "http://a:6335";
  private static final String OTHER = "http://b:6335";
  private static final PeerUri MY_URI = PeerUri.parse(ME);

  @Test
  void aPeerThatIsToJoinItselfIsTheFirstWithOneWarning() throws StartFailure {
    var arguments = of(ME, "HTTP://A", false);

    assertThat(arguments.uri()).contains(MY_URI);
    assertThat(arguments.bootstrap()).isEmpty();
    assertThat(arguments.warnings())
        .containsExactly(
            "Bootstrap URI is the same as this peer URI. Consider this peer as a first in a new"
                + " deployment.");
  }

  @Test
  void whatIsNoUriEndsTheStartWithTheFlagAndTheRule() {
    var failure =
        catchThrowableOfType(StartFailure.class, () -> of(ME, "notauri", false).warnings());

    assertThat(failure.reason())
        .isEqualTo(
            "Can't initialize consensus: --bootstrap is \"notauri\", but must be like"
                + " http://host:6335");
    assertThat(failure.exitCode()).isEqualTo(ExitCode.CONSENSUS);
  }

  @Test
  void withoutAClusterNothingCountsAndOneWarningSaysSo() throws StartFailure {
    var arguments = ClusterArguments.of(arguments("nonsense", OTHER, true), false);

    assertThat(arguments.uri()).isEmpty();
    assertThat(arguments.bootstrap()).isEmpty();
    assertThat(arguments.reinit()).isFalse();
    assertThat(arguments.warnings())
        .containsExactly(
            "Without cluster.enabled this has no effect: --uri, --bootstrap, --reinit,"
                + " --discard-metadata");
    assertThat(ClusterArguments.of(arguments(null, null, false), false).warnings()).isEmpty();
  }

  private static ClusterArguments of(
      @Nullable String uri, @Nullable String bootstrap, boolean reinit) throws StartFailure {
    return ClusterArguments.of(arguments(uri, bootstrap, reinit), true);
  }

  private static CommandLineArguments arguments(
      @Nullable String uri, @Nullable String bootstrap, boolean reinit) {
    return new CommandLineArguments(
        Optional.ofNullable(uri),
        Optional.ofNullable(bootstrap),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        false,
        reinit,
        reinit);
  }
}
