package io.sampo.node;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.storage.schema.CollectionSetting;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Keeps the reference of collection settings in step with their declarations. */
class CollectionSettingsReferenceTest {
  @Test
  void settingsAreCurrent() throws IOException {
    GeneratedPage.assertCurrent(
        "collection-settings.md",
        CollectionSetting.all().stream()
            .map(CollectionSettingsReferenceTest::section)
            .collect(joining()));
  }

  private static String section(CollectionSetting<?> setting) {
    return """

    ## `%s`

    %s
    - Value: %s
    %s- Default: `%s`
    """
        .formatted(
            setting.key(),
            setting.documentation(),
            setting.type().description(),
            setting.constraints().stream()
                .map(constraint -> "- Must " + constraint.description() + "\n")
                .collect(joining()),
            new ObjectMapper().valueToTree(setting.defaultValue()).toString());
  }
}
