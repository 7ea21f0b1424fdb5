package io.sampo.storage.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalizedNamesTest {
  private final TestStores stores = new TestStores();

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"fa-IR", "ar-EG", "mr-IN", "th-TH-u-nu-thai"})
  void aStoreThatAnEarlierReleaseWroteInAnotherLocaleOpensWhole(String locale) throws IOException {
    writeIn(locale);

    assertOpensWhole();
  }

  @Test
  void anInterruptedMigrationIsFinished() throws IOException {
    writeIn("fa-IR");
    var crashing =
        TestStores.watchedDisk((method, path) -> {
          if (method.equals("exists") && !path.endsWith(LevelDb.CURRENT)) {
            throw new IllegalStateException("crash");
          }
        });
    assertThatThrownBy(() -> LocalizedNames.migrate(new StoreFolder(crashing, folder)))
        .hasMessage("crash");

    assertOpensWhole();
  }

  /** The library formats only its manifest's name in the locale. */
  private void writeIn(String locale) throws IOException {
    var usual = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag(locale));
    try {
      TestStores.writeAsEarlierRelease(folder, false, 0, 2);
      var database = TestStores.writeAsEarlierRelease(folder, false, 2, 4);
      assertThat(LocalDisk.INSTANCE.list(database))
          .anyMatch(name -> name.matches("MANIFEST-[^0-9]+"));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, usual);
    }
  }

  private void assertOpensWhole() {
    try (var store = stores.open(folder, false)) {
      assertThat(TestStores.count(store)).isEqualTo(4);
    }
    assertThat(stores.repairs).isEmpty();
  }
}
