package io.sampo.node.cli.rows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.sampo.node.cli.failure.CommandFailure;
import java.io.IOException;
import java.io.Reader;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the objects of JSON arrays, or objects that follow each other, one at a time. */
final class JsonDocumentReader implements RowReader {
  private final Row.Origin origin;
  private final RowLimitReader text;
  private final JsonParser parser;
  private final @Nullable String rowsKey;
  private boolean inArray;
  private boolean ended;

  /**
   * Creates a reader. {@code rowsKey} names the array in each top-level object that holds the rows.
   */
  JsonDocumentReader(String file, Reader in, @Nullable String rowsKey) throws IOException {
    this.origin = Row.Origin.typed(file, "line");
    this.text = new RowLimitReader(in);
    this.parser = JsonValues.parser(text);
    this.rowsKey = rowsKey;
  }

  @Override
  public @Nullable Row next() throws IOException {
    try {
      while (!ended) {
        text.startRow();
        var token = parser.nextToken();
        if (token == null) {
          ended = true;
        } else if (rowsKey != null && !inArray) {
          // What follows the rows is skipped, up to the next document: a further page.
          if (startsDocument(token)) {
            enter(rowsKey);
          }
        } else if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && !inArray)) {
          inArray = !inArray;
        } else {
          return JsonLinesReader.row(
              origin, parser.currentTokenLocation().getLineNr(), JsonValues.read(parser));
        }
      }
      return null;
    } catch (JsonProcessingException e) {
      var at = Objects.requireNonNullElse(e.getLocation(), parser.currentLocation());
      throw CommandFailure.usage(
          "%s, line %s, character %s: %s"
              .formatted(origin.file(), at.getLineNr(), at.getColumnNr(), JsonValues.describe(e)),
          "Correct the file. Only JSON Lines can be read beyond a syntax error.");
    }
  }

  private boolean startsDocument(JsonToken token) {
    return token.isStructStart() && parser.getParsingContext().getParent().inRoot();
  }

  private void enter(String path) throws IOException {
    var token = parser.currentToken();
    for (var key : path.split("\\.", -1)) {
      var name = token == JsonToken.START_OBJECT ? parser.nextFieldName() : null;
      while (name != null && !name.equals(key)) {
        text.startRow();
        parser.nextToken();
        parser.skipChildren();
        name = parser.nextFieldName();
      }
      token = name == null ? null : parser.nextToken();
    }
    if (token != JsonToken.START_ARRAY) {
      throw CommandFailure.usage(
          origin.file() + " has no array under the key '" + path + "'", "Correct --rows.");
    }
    inArray = true;
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
