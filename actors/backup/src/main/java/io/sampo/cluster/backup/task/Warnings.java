package io.sampo.cluster.backup.task;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The response of a task that may warn its client. The component's name is wire format. */
public record Warnings(List<String> texts) {
  /** Runs a task, and collects its warnings. */
  public static Warnings of(Consumer<Consumer<String>> task) {
    var texts = new ArrayList<String>();
    task.accept(texts::add);
    return new Warnings(texts);
  }
}
