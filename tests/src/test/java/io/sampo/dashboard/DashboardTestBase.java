package io.sampo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Gives a class of tests one browser, in which no script may fail. */
abstract class DashboardTestBase {
  @TempDir static Path folder;
  @AutoClose static Browser browser;

  @BeforeAll
  static void openBrowser() {
    browser = new Browser(folder);
  }

  @AfterEach
  void noScriptFailed() {
    assertThat(browser.errors()).isEmpty();
  }
}
