package io.sampo.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeConfigTest {
  private final KeyGroup keys = new KeyGroup();

  @Test
  void aDefaultIsWrittenInTheUnitOfItsKey() {
    var size = keys.declare("size_mb", ConfigType.megabytes(1, 8), 2);

    assertThat(NodeConfig.DEFAULTS.get(size)).isEqualTo(2 << 20);
  }

  @Test
  void anInvalidDefaultFailsTheDeclaration() {
    assertThatThrownBy(() -> keys.declare("count", ConfigType.integer(1, 8), 9))
        .hasMessage("the default of count must be an integer from 1 to 8");
  }

  @Test
  void anOverrideChangesOnlyItsKeyInACopy() {
    var port = keys.optional("port", ConfigType.integer(0, 9), 1);
    var pause = keys.declare("pause_sec", ConfigType.seconds(1, 9), 3);

    var changed = NodeConfig.DEFAULTS.with(port, Optional.empty());

    assertThat(changed.get(port)).isEmpty();
    assertThat(changed.get(pause)).hasSeconds(3);
    assertThat(NodeConfig.DEFAULTS.get(port)).hasValue(1);
  }

  @Test
  void aRelativePathStartsAtTheWorkingFolder() {
    var folder = keys.declare("folder", ConfigType.TEXT, "./data");

    assertThat(new NodeConfig(Path.of("/srv"), Map.of()).path(folder))
        .isEqualTo(Path.of("/srv/data"));
  }
}
