package io.sampo.node.cli.rows;

import com.fasterxml.jackson.core.io.NumberInput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a vector as JSON, Python, NumPy, PyTorch or PostgreSQL print it. */
final class VectorText {
  private static final String OPENERS = "[{(";
  private static final String CLOSERS = "]})";
  private static final String SEPARATORS = ",;|";

  /** A multivector has two levels. */
  private static final int MAX_DEPTH = 2;

  private static final Pattern SCALAR_CALL =
      Pattern.compile("(?:np|numpy)\\.(?:float|u?int)\\d+\\(([^()]*+)\\)");
  private static final Pattern KEYWORD =
      Pattern.compile(
          ",\\s*+(?:dtype|shape|device|grad_fn|requires_grad)=(?:\\([^()]*+\\)|[^,()]*+)");
  private static final Pattern ARRAY_CALL =
      Pattern.compile("(?:np\\.|numpy\\.|torch\\.)?(?:array|tensor|list)\\((?=\\[)");
  private static final Pattern PGVECTOR_SPARSE = Pattern.compile("(?s)\\{(.*)}/\\d+");
  private static final Pattern NOT_FINITE = Pattern.compile("(?i)[-+]?(nan|inf(inity)?)|null|none");

  private final String original;
  private final String text;
  private int at;

  private VectorText(String original, String text) {
    this.original = original;
    this.text = text;
  }

  /** Returns a list of numbers, a list of such lists, or an object. */
  static @Nullable Object parse(String text) throws BadValueException {
    if (text.contains("...") || text.indexOf('\u2026') >= 0) {
      throw new BadValueException("the vector was shortened with '...' when it was printed");
    }
    if (text.startsWith("{") && (text.indexOf(':') >= 0 || !text.endsWith("}"))) {
      return object(text);
    }
    if (text.startsWith("[") && (text.indexOf('"') >= 0 || text.indexOf('\'') >= 0)) {
      return JsonValues.parse(text);
    }
    var plain = text.indexOf('(') > 0 ? withoutCalls(text) : text;
    boolean bare = plain.isEmpty() || OPENERS.indexOf(plain.charAt(0)) < 0;
    var parser = new VectorText(text, bare ? "[" + plain + "]" : plain);
    var list = parser.list(1);
    if (parser.at < parser.text.length() || (bare && list.size() < 2)) {
      throw parser.invalid();
    }
    return list;
  }

  private static String withoutCalls(String text) {
    var plain = SCALAR_CALL.matcher(text).replaceAll("$1");
    plain = KEYWORD.matcher(plain).replaceAll("");
    return ARRAY_CALL.matcher(plain).replaceAll("").replace("])", "]");
  }

  private static @Nullable Object object(String text) throws BadValueException {
    var pgvector = PGVECTOR_SPARSE.matcher(text);
    boolean fromOne = pgvector.matches();
    if (!fromOne && (text.indexOf('"') >= 0 || text.indexOf('\'') >= 0)) {
      return JsonValues.parse(withoutCalls(text));
    }
    var parser = new VectorText(text, text);
    if (!fromOne && !text.endsWith("}")) {
      throw parser.invalid();
    }
    var pairs = fromOne ? pgvector.group(1) : withoutCalls(text.substring(1, text.length() - 1));
    var indices = new ArrayList<Long>();
    var values = new ArrayList<Double>();
    for (var pair : pairs.isBlank() ? new String[0] : pairs.split(",", -1)) {
      var parts = pair.split(":", -1);
      if (parts.length != 2 || !RowVector.isIndex(parts[0].strip())) {
        throw parser.invalid();
      }
      // pgvector counts from 1 in this text, and from 0 in its clients.
      indices.add(Long.parseLong(parts[0].strip()) - (fromOne ? 1 : 0));
      values.add(parser.number(parts[1].strip()));
    }
    var sparse = new LinkedHashMap<String, Object>();
    sparse.put("indices", indices);
    sparse.put("values", values);
    return sparse;
  }

  /** Reads a list, whose separators must be alike: in "0,5 0,25" the commas are decimal marks. */
  private List<Object> list(int depth) throws BadValueException {
    char closer = CLOSERS.charAt(OPENERS.indexOf(text.charAt(at++)));
    var list = new ArrayList<Object>();
    char usual = 0;
    for (char next = peek(); next != closer; next = peek()) {
      if (!list.isEmpty()) {
        char separator = SEPARATORS.indexOf(next) >= 0 ? text.charAt(at++) : ' ';
        if (peek() == closer) {
          break;
        } else if (usual != 0 && usual != separator) {
          throw invalid();
        }
        usual = separator;
      }
      list.add(OPENERS.indexOf(peek()) >= 0 && depth < MAX_DEPTH ? list(depth + 1) : nextNumber());
    }
    at++;
    return list;
  }

  /** Skips white space, and returns the next character. */
  private char peek() throws BadValueException {
    while (at < text.length() && text.charAt(at) <= ' ') {
      at++;
    }
    if (at == text.length()) {
      throw new BadValueException(
          "the vector is cut off, as spreadsheets do with cells of over 32,767 characters");
    }
    return text.charAt(at);
  }

  private Double nextNumber() throws BadValueException {
    int start = at;
    while (at < text.length() && isInNumber(text.charAt(at))) {
      at++;
    }
    return number(text.substring(start, at));
  }

  private static boolean isInNumber(char c) {
    return (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '+' || Character.isLetter(c);
  }

  private Double number(String token) throws BadValueException {
    // Java would also take suffixes, as in 1f.
    if (token.isEmpty() || Character.isLetter(token.charAt(token.length() - 1))) {
      if (NOT_FINITE.matcher(token).matches()) {
        return Double.NaN;
      }
      throw invalid();
    }
    try {
      return NumberInput.parseDouble(token, true);
    } catch (NumberFormatException _) {
      throw invalid();
    }
  }

  private BadValueException invalid() {
    return new BadValueException(JsonValues.quote(original) + " is not a vector");
  }
}
