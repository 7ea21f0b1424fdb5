package io.sampo.http.metrics;

import java.math.BigDecimal;
import java.util.List;
import java.util.OptionalLong;

/**
 * Builds Prometheus text format 0.0.4. A metric family's header is written with its first sample,
 * so a family without samples is omitted. Not thread-safe.
 */
final class PrometheusTextBuilder {
  private final StringBuilder out = new StringBuilder(4096);
  private final String prefix;

  /** Creates a writer that starts all metric names with {@code prefix}. */
  PrometheusTextBuilder(String prefix) {
    this.prefix = prefix;
  }

  /** A metric family: all samples with the same name. */
  final class Family {
    private final String name;
    private final String type;
    private final String help;
    private boolean announced;

    private Family(String name, String type, String help) {
      this.name = prefix + name;
      this.type = type;
      this.help = help;
    }

    /** Writes a sample; {@code labels} alternates names and values. */
    Family sample(double value, String... labels) {
      return sample("", text(value), List.of(labels));
    }

    Family sample(long value, String... labels) {
      return sample("", Long.toString(value), List.of(labels));
    }

    /** Writes a sample if the value is present. */
    Family sample(OptionalLong value) {
      value.ifPresent(this::sample);
      return this;
    }

    /** Writes a sample with a preformatted value, under a name suffix such as {@code _bucket}. */
    Family sample(String suffix, String value, List<String> labels) {
      if (!announced) {
        out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        announced = true;
      }
      out.append(name).append(suffix);
      for (int i = 0; i < labels.size(); i += 2) {
        out.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
        out.append(escape(labels.get(i + 1))).append('"');
      }
      out.append(labels.isEmpty() ? " " : "} ").append(value).append('\n');
      return this;
    }
  }

  Family gauge(String name, String help) {
    return new Family(name, "gauge", help);
  }

  Family counter(String name, String help) {
    return new Family(name, "counter", help);
  }

  /** Starts a histogram. The caller writes its buckets, sum and count. */
  Family histogram(String name, String help) {
    return new Family(name, "histogram", help);
  }

  String text() {
    return out.toString();
  }

  /** Formats a number without an exponent, and without a fraction if it is whole. */
  static String text(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? Long.toString((long) value)
        : BigDecimal.valueOf(value).toPlainString();
  }

  private static String escape(String label) {
    return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }
}
