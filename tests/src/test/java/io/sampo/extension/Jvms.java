package io.sampo.extension;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs classes that stand for a user's tests, in this JVM or in another. */
final class Jvms {
  private Jvms() {}

  /** Runs a class of tests, and throws unless it has some and all pass. */
  static void runTests(Class<?> tests) {
    var listener = new SummaryGeneratingListener();
    var config = LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false);
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests));
    LauncherFactory.create(config.build()).execute(request.build(), listener);
    var summary = listener.getSummary();
    if (!summary.getFailures().isEmpty()) {
      throw new AssertionError(tests + " failed", summary.getFailures().getFirst().getException());
    }
    if (summary.getTestsSucceededCount() == 0) {
      throw new AssertionError(tests + " ran no test");
    }
  }

  /** Prepares a JVM with the class path and the cache of this one. */
  static ProcessBuilder prepare(Class<?> main, String... options) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Dsampo.cache=" + System.getProperty("sampo.cache", ""));
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return new ProcessBuilder(command);
  }
}
