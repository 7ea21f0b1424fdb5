package io.sampo.grpc.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.sampo.cluster.api.requests.LoggedRequestAbbreviator;
import java.util.List;

/**
 * Summarizes a message for the slow request log, by the rules of {@link LoggedRequestAbbreviator}.
 */
final class ProtobufRequestLogAbbreviator {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final LoggedRequestAbbreviator summary = new LoggedRequestAbbreviator();

  private ProtobufRequestLogAbbreviator() {}

  /** Returns a JSON object with the field names of the {@code .proto} files. */
  static String of(Object request) {
    if (request instanceof DecodedUpsertRequest partly) {
      var root = new ProtobufRequestLogAbbreviator().object(partly.rest(), 0);
      if (!partly.decoded().isEmpty()) {
        root.put("points", "<" + partly.decoded().size() + " points>");
      }
      return root.toString();
    }
    return new ProtobufRequestLogAbbreviator().value("", request, 0).toString();
  }

  private ObjectNode object(Message message, int depth) {
    var object = NODES.objectNode();
    message
        .getAllFields()
        .forEach((field, value) -> {
          if (summary.hasRoom()) {
            object.set(summary.text(field.getName()), value(field.getName(), value, depth + 1));
          }
        });
    return object;
  }

  private JsonNode value(String field, Object value, int depth) {
    if (!summary.admits(field, depth)) {
      return LoggedRequestAbbreviator.OMITTED;
    }
    return switch (value) {
      case Message message -> object(message, depth);
      case List<?> list when list.getFirst() instanceof Number ->
          LoggedRequestAbbreviator.numbers(list.size());
      case List<?> list -> array(field, list, depth);
      case Boolean flag -> NODES.booleanNode(flag);
      case Float number -> NODES.numberNode(number);
      case Double number -> NODES.numberNode(number);
      case Number number -> NODES.numberNode(number.longValue());
      default -> NODES.textNode(summary.text(value.toString()));
    };
  }

  private JsonNode array(String field, List<?> list, int depth) {
    var array = NODES.arrayNode();
    while (array.size() < Math.min(list.size(), LoggedRequestAbbreviator.MAX_ELEMENTS)
        && summary.hasRoom()) {
      array.add(value(field, list.get(array.size()), depth + 1));
    }
    return array.size() < list.size()
        ? array.add(LoggedRequestAbbreviator.more(list.size() - array.size()))
        : array;
  }
}
