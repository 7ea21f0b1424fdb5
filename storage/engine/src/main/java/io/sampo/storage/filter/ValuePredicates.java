package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.CborReader;
import io.sampo.storage.payload.Datetimes;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.payload.NumberRange;
import io.sampo.storage.payload.SequenceSearch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Compiles match, range and geo clauses into predicates on single payload values. */
final class ValuePredicates {
  private ValuePredicates() {}

  /** Returns one predicate per match, range or geo clause of the condition, to be ORed. */
  static List<CborPredicate> of(Condition.Field field) {
    var tests = new ArrayList<CborPredicate>();
    if (field.match() != null) {
      tests.add(match(field.match()));
    }
    if (field.range() != null) {
      tests.add(NumberRange.of(field.range())::contains);
    }
    if (field.datetimeRange() != null) {
      tests.add(datetimeRange(NumberRange.of(field.datetimeRange())));
    }
    if (field.geoRadius() != null) {
      tests.add(place(GeoPredicates.radius(field.geoRadius())));
    }
    if (field.geoBoundingBox() != null) {
      tests.add(place(GeoPredicates.box(field.geoBoundingBox())));
    }
    if (field.geoPolygon() != null) {
      tests.add(place(GeoPredicates.polygon(field.geoPolygon())));
    }
    return tests;
  }

  private static CborPredicate place(GeoPredicates.GeoPredicate test) {
    return (bytes, at) -> GeoPredicates.test(bytes, at, test);
  }

  private static CborPredicate match(Match match) {
    return switch (match) {
      case Match.Keyword(var value) -> {
        byte[] wanted = utf8(value);
        yield (bytes, at) ->
            Cbor.isString(bytes, at)
                && Cbor.count(bytes, at) == wanted.length
                && startsWith(bytes, at, wanted);
      }
      case Match.Int(var value) ->
          (bytes, at) ->
              Cbor.type(bytes, at) == CborReader.Type.INTEGER && Cbor.integer(bytes, at) == value;
      case Match.Bool(var value) ->
          (bytes, at) ->
              Cbor.type(bytes, at) == CborReader.Type.BOOL && Cbor.isTrue(bytes, at) == value;
      case Match.Text(var text) -> TextPredicates.all(text);
      case Match.TextAny(var text) -> TextPredicates.any(text);
      case Match.Phrase(var text) -> TextPredicates.phrase(text);
      case Match.Substring(var part) -> SequenceSearch.of(part)::occursInValue;
      case Match.Prefix(var prefix) -> {
        byte[] wanted = utf8(prefix);
        yield (bytes, at) ->
            Cbor.isString(bytes, at)
                && Cbor.count(bytes, at) >= wanted.length
                && startsWith(bytes, at, wanted);
      }
      case Match.AnyKeyword(var values) ->
          (bytes, at) -> Cbor.isString(bytes, at) && values.contains(Cbor.string(bytes, at));
      case Match.AnyInt(var values) ->
          (bytes, at) ->
              Cbor.type(bytes, at) == CborReader.Type.INTEGER
                  && values.contains(Cbor.integer(bytes, at));
      case Match.ExceptKeyword(var values) ->
          (bytes, at) ->
              Cbor.isString(bytes, at)
                  ? !values.contains(Cbor.string(bytes, at))
                  : !Cbor.isNull(bytes, at);
      case Match.ExceptInt(var values) -> exceptInt(values);
    };
  }

  private static CborPredicate exceptInt(Set<Long> values) {
    return (bytes, at) ->
        Cbor.type(bytes, at) == CborReader.Type.INTEGER
            ? !values.contains(Cbor.integer(bytes, at))
            : !Cbor.isNull(bytes, at);
  }

  private static CborPredicate datetimeRange(NumberRange micros) {
    return (bytes, at) -> {
      if (!Cbor.isString(bytes, at)) {
        return false;
      }
      var moment = Datetimes.parseMicros(Cbor.string(bytes, at));
      return moment.isPresent() && micros.contains(moment.getAsLong());
    };
  }

  private static boolean startsWith(byte[] bytes, int at, byte[] wanted) {
    int from = Cbor.content(bytes, at);
    return Arrays.equals(bytes, from, from + wanted.length, wanted, 0, wanted.length);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
