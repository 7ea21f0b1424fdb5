package io.sampo.dashboard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import io.sampo.harness.Patience;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Uses the dashboard as a person does, by labels and text. Every step waits until it is possible.
 * Labels must not contain double quotes.
 */
final class Browser implements AutoCloseable {
  /** Reached only by a failing test. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** For servers, which compete with the browser for the CPU while they start. */
  static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(6);

  /**
   * Clicks an element if it is enabled and not covered. WebDriver's own click takes several steps,
   * and silently misses if polled data moves the element in between.
   */
  private static final String CLICK =
      """
      const [element] = arguments;
      element.scrollIntoView({block: 'center', inline: 'center', behavior: 'instant'});
      const box = element.getClientRects()[0];
      const hit = box && document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
      if (!hit || !element.contains(hit) || element.disabled) return false;
      element.focus();
      element.click();
      return true;
      """;

  private final ChromeDriver driver;

  Browser(Path downloads) {
    driver = Chromium.start(downloads);
  }

  /** Opens a route such as {@code points?collection=a}, closing any dialog. */
  Region open(URI server, String route) {
    driver.executeScript("document.querySelector('dialog')?.close()");
    driver.get(server + "/dashboard/#/" + route);
    return page();
  }

  void restartSession() {
    driver.executeScript("sessionStorage.clear()");
    reload();
  }

  void reload() {
    driver.navigate().refresh();
  }

  void back() {
    driver.navigate().back();
  }

  /** Loads the page's data again without waiting for the next poll. */
  void poll() {
    evaluate("import('./ui/resource.js').then(({refresh}) => refresh() ?? true)");
  }

  Region page() {
    return new Region("//body");
  }

  Region dialog() {
    return new Region("//dialog[@open]");
  }

  /** Returns the element with this accessible name, such as a card. */
  Region region(String label) {
    return new Region("//*[@aria-label=\"%s\"]".formatted(label));
  }

  /** Confirms the open dialog, and waits until its action has succeeded. */
  void confirm(String verb) {
    dialog().click(verb);
    await(() -> {
      // A starved cluster may be holding an election. This error means that nothing has
      // changed.
      var retry =
          "//dialog[contains(., 'leader is not established')]//button[.=\"%s\"]".formatted(verb);
      driver.findElements(By.xpath(retry)).forEach(WebElement::click);
      assertThat(driver.findElements(By.tagName("dialog"))).isEmpty();
    });
  }

  private void clickOn(WebElement element) {
    if (element.getTagName().equals("option")) {
      element.click(); // selects it without the mouse
    } else {
      assertThat(driver.executeScript(CLICK, element)).as("clickable").isEqualTo(true);
    }
  }

  /** Sends keys to the focused element. */
  void press(CharSequence... keys) {
    for (var key : keys) {
      driver.switchTo().activeElement().sendKeys(key);
    }
  }

  Object evaluate(String expression) {
    return requireNonNull(driver.executeScript("return " + expression));
  }

  void resize(int width) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 1000, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Returns the script errors and policy violations since the last call. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("Failed to load resource"))
        .toList();
  }

  /** Repeats a step until it succeeds. On timeout, fails with the text of the page. */
  void await(Runnable step) {
    Patience.alert(TIMEOUT)
        .poll(() -> failureOf(step), Optional::isEmpty)
        .ifPresent(failure -> fail("Timed out on this page:\n" + page().text(), failure));
  }

  private static Optional<Throwable> failureOf(Runnable step) {
    return Optional.ofNullable(catchThrowable(step::run));
  }

  @Override
  public void close() {
    driver.quit();
  }

  /** A part of the page. It is looked up at each step, because the page changes. */
  final class Region {
    private final String xpath;

    private Region(String xpath) {
      this.xpath = xpath;
    }

    /** Clicks the button, link or option with this text or accessible name. */
    Region click(String label) {
      var control =
          "//*[self::button or self::a or self::option]"
              + "[.=\"%1$s\" or @aria-label=\"%1$s\" or .//*[.=\"%1$s\"]]".formatted(label);
      await(() -> clickOn(find(control)));
      return this;
    }

    /** Replaces the text of the form control with this name. */
    Region fill(String name, String text) {
      await(() -> control(name).sendKeys(Keys.chord(Keys.CONTROL, "a"), text));
      return this;
    }

    /** As {@link #fill}, but in one step instead of key by key. */
    Region paste(String name, String text) {
      await(() -> control(name).sendKeys(Keys.chord(Keys.CONTROL, "a")));
      driver.executeCdpCommand("Input.insertText", Map.of("text", text));
      return this;
    }

    Region attach(String name, Path file) {
      await(() -> control(name).sendKeys(file.toString()));
      return this;
    }

    Region shows(String... texts) {
      await(() -> assertThat(text()).contains(texts));
      return this;
    }

    Region lacks(String... texts) {
      await(() -> assertThat(text()).doesNotContain(texts));
      return this;
    }

    private String text() {
      return requireNonNull(find("").getDomProperty("innerText"));
    }

    private WebElement control(String name) {
      return find("//*[@name=\"%s\"]".formatted(name));
    }

    private WebElement find(String below) {
      return driver.findElement(By.xpath(xpath + below));
    }
  }
}
