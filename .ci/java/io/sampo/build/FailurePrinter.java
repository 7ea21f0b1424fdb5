package io.sampo.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints failed and skipped tests as they finish. Surefire prints stack traces only together with
 * two lines for every class that passes.
 */
public final class FailurePrinter implements TestExecutionListener {
  /** Surefire redirects {@code System.err} to a file, but forwards the process's own stream. */
  private final PrintStream console =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    switch (result.getStatus()) {
      case SUCCESSFUL -> {}
      case ABORTED -> console.println("SKIPPED: " + describe(test));
      case FAILED -> {
        var trace = new StringWriter();
        result.getThrowable().ifPresent(error -> error.printStackTrace(new PrintWriter(trace)));
        console.println("FAILED: " + describe(test) + "\n" + trace);
      }
    }
  }

  private static String describe(TestIdentifier test) {
    // The segments are the engine, the class, the method and the invocation.
    var names =
        test.getUniqueIdObject().getSegments().stream()
            .skip(1)
            .map(UniqueId.Segment::getValue)
            .toList();
    if (names.isEmpty()) {
      return test.getDisplayName();
    }
    var output = Path.of("target/surefire-reports", names.getFirst() + "-output.txt");
    return "%s%s\n  Its output, if any: %s"
        .formatted(
            String.join(" ", names),
            names.size() > 2 ? " " + test.getDisplayName() : "",
            output.toAbsolutePath());
  }
}
