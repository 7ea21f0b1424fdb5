package io.sampo.cluster.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Divides inputs into calls. Servers limit calls by tokens, which only they can count, so a
 * rejected call is halved until it passes or has one input.
 *
 * @param text returns the text of an input, if it is one
 * @param sender makes one blocking call
 */
record Batches<T>(Function<T, Optional<String>> text, Consumer<List<T>> sender) {
  /** A token has at least one byte, and OpenAI takes 300,000 of them in a call. */
  private static final int MAX_BYTES = 256 << 10;

  private static final int MAX_QUOTED_BYTES = 60;

  /** Returns calls of at most {@code batchSize} inputs. */
  List<ProviderCall> split(List<T> inputs, int batchSize) {
    var calls = new ArrayList<ProviderCall>();
    for (int from = 0, to = 0; from < inputs.size(); from = to) {
      long bytes = bytes(inputs.get(to++));
      for (; to < inputs.size() && to - from < batchSize; to++) {
        bytes += bytes(inputs.get(to));
        if (bytes > MAX_BYTES) {
          break;
        }
      }
      calls.add(call(inputs.subList(from, to)));
    }
    return calls;
  }

  private int bytes(T input) {
    return text.apply(input).orElse("").getBytes(UTF_8).length;
  }

  private ProviderCall call(List<T> batch) {
    return () -> {
      try {
        sender.accept(batch);
        return List.of();
      } catch (InputRejectedException e) {
        if (batch.size() == 1) {
          throw new RejectedException(
              new Rejection.Inference(
                  e.rejection().text()
                      + text.apply(batch.getFirst()).map(Batches::quote).orElse("")));
        }
        int half = batch.size() / 2;
        return List.of(call(batch.subList(0, half)), call(batch.subList(half, batch.size())));
      }
    };
  }

  private static String quote(String text) {
    return " (for the text \"%s\" of %d characters)"
        .formatted(
            ErrorTextTruncator.abbreviate(text, MAX_QUOTED_BYTES).replaceAll("\\p{Cc}", " "),
            text.codePointCount(0, text.length()));
  }
}
