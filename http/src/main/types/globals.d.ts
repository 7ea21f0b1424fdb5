/** The libraries that index.html loads from vendor/. */
interface Window {
  preact: typeof import("preact");
  preactHooks: typeof import("preact/hooks");
  uPlot: typeof import("uplot");
}

/** A number that keeps its JSON text, because a JavaScript number would change it. */
interface RawNumber {
  readonly rawJSON: string;
}

interface JSON {
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: { source: string }) => unknown,
  ): unknown;
  rawJSON(text: string): RawNumber;
  isRawJSON(value: unknown): value is RawNumber;
}

/** Anything that can be rendered. Strings are always rendered as text. */
type Child =
  Pick<import("preact").VNode, "key"> | string | number | boolean | null | undefined | Child[];

/** The meaning of a colour. */
type Tone = "good" | "busy" | "warn" | "bad" | "plain";

/** What every view receives. */
interface ViewProps {
  overview: Api.Overview;
  /** True if the overview could not be updated. */
  isStale: boolean;
  params: URLSearchParams;
}
