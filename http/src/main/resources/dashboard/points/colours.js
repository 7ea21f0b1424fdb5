// Colours of points by the value of a payload field.
import { asText } from "../api/json.js";
import { leaves } from "./filter.js";

/** The number of `--series-N` colours in the theme. */
const SERIES = 8;
const OTHER = "var(--faint)";

/**
 * @param {Api.Point[]} points
 * @param {string} field
 */
const valuesOf = (points, field) =>
  points.map((point) => leaves(point.payload ?? {}).find(([key]) => key === field)?.[1]);

/**
 * Picks a field with a few distinct values.
 * @param {Api.Point[]} points
 * @param {string[]} fields
 */
export const defaultField = (points, fields) =>
  fields.find((field) => {
    const { size } = new Set(valuesOf(points, field));
    return size > 1 && size <= SERIES;
  }) ??
  fields[0] ??
  "";

/**
 * Gives many distinct numbers a gradient, and otherwise the most frequent values a colour each.
 * @param {Api.Point[]} points
 * @param {string} field
 * @returns {{colours: string[], legend: [label: string, colour: string][]}}
 */
export function colourBy(points, field) {
  const values = valuesOf(points, field);
  const numbers = values.filter((value) => typeof value === "number");
  if (new Set(numbers).size > SERIES) {
    const [min, max] = [Math.min(...numbers), Math.max(...numbers)];
    /** @param {unknown} value */
    const shade = (value) =>
      typeof value === "number"
        ? `color-mix(in oklch, var(--series-1) ${Math.round((100 * (value - min)) / (max - min))}%, var(--series-0))`
        : OTHER;
    return {
      colours: values.map(shade),
      legend: [min, (min + max) / 2, max].map((value) => [
        String(+value.toPrecision(6)),
        shade(value),
      ]),
    };
  }
  const groups = [
    ...Map.groupBy(
      values.filter((value) => value != null),
      asText,
    ),
  ].sort(([, a], [, b]) => b.length - a.length);
  const palette = new Map(
    groups
      .slice(0, SERIES)
      .map(([label]) => label)
      .sort()
      .map((label, index) => [label, `var(--series-${index})`]),
  );
  const colours = values.map((value) => palette.get(asText(value)) ?? OTHER);
  return {
    colours,
    legend: colours.includes(OTHER) ? [...palette, ["Other", OTHER]] : [...palette],
  };
}
