package io.sampo.dashboard;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Starts the browser that is installed on this machine. Nothing is downloaded. */
final class Chromium {
  /**
   * A name for loopback, like its subdomains, that the browser treats as any other host: it is not
   * a secure context.
   */
  static final String REMOTE_HOST = "sampo.test";

  private Chromium() {}

  /** Starts a headless browser, or skips the tests with a message if there is none. */
  static ChromeDriver start(Path downloads) {
    var browser = onPath("chromium", "chromium-browser", "google-chrome");
    var driver = onPath("chromedriver");
    if (browser.isEmpty() || driver.isEmpty()) {
      System.err.println("SKIPPED: dashboard tests need chromium and chromedriver on the PATH");
      Assumptions.abort();
    }
    var options =
        new ChromeOptions()
            .setBinary(browser.orElseThrow())
            .addArguments(
                "--headless",
                "--window-size=1440,1200",
                "--force-prefers-reduced-motion",
                "--no-first-run",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-proxy-server",
                "--host-resolver-rules=MAP *"
                    + REMOTE_HOST
                    + " 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost")
            .setExperimentalOption(
                "prefs", Map.of("download.default_directory", downloads.toString()));
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise.
    }
    var service = new ChromeDriverService.Builder().usingDriverExecutable(driver.orElseThrow());
    return new ChromeDriver(service.build(), options);
  }

  private static Optional<File> onPath(String... names) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .flatMap(directory -> Stream.of(names).map(name -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .map(Path::toFile)
        .findFirst();
  }
}
