package io.sampo.node.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LoadOptionsTest {
  /** Otherwise a script that reloads its file would need a confirmation after an upgrade. */
  @Test
  void theIdentityIsThatOfEarlierReleases() {
    List<String> none = List.of();
    assertThat(
            new LoadOptions(
                    "c",
                    null,
                    null,
                    none,
                    null,
                    null,
                    List.of("t"),
                    null,
                    null,
                    null,
                    none,
                    null,
                    none,
                    List.of("a", "b"),
                    false)
                .identity())
        .isEqualTo(
            "LoadOptions[collection=c, id=null, firstId=null, vectors=[], distance=null, shardKey=null, text=t, "
                + "model=null, dimensions=null, language=null, types=[], decimal=null, skip=[], indexes=[a, b]]");
  }
}
