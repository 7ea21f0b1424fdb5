import { h, useEffect, useMemo, useRef } from "../ui/dom.js";
import { instant, rounded } from "../ui/format.js";

/**
 * @typedef {object} Series
 * @property {string} label
 * @property {string} colour
 * @property {(sample: Api.Sample) => number | null | undefined} value
 */

const HEIGHT = 220;

/** @param {number} seconds */
const clock = (seconds) => new Date(1000 * seconds).toLocaleTimeString("en-GB");

/**
 * @param {HTMLElement} host
 * @param {Series[]} series
 * @returns {import("uplot").Options}
 */
function options(host, series) {
  /**
   * A canvas cannot use CSS variables, so they are resolved at each redraw.
   * @param {string} variable
   */
  const themed = (variable) => () => {
    host.style.outlineColor = `var(${variable})`;
    return getComputedStyle(host).outlineColor;
  };
  const axis = {
    stroke: themed("--muted"),
    ticks: { show: false },
    grid: { stroke: themed("--line"), width: 1 },
  };
  return {
    width: host.clientWidth,
    height: HEIGHT,
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _min, max) => [0, 1.1 * max || 1] } },
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 30,
        gap: 10,
        space: 90,
        values: (_, ticks) => ticks.map(clock),
      },
      axis,
    ],
    legend: { markers: { width: 0, fill: (_, index) => `var(${series[index - 1]?.colour})` } },
    series: [
      { label: " ", value: (_, time) => (time == null ? "" : clock(time)) },
      ...series.map(
        /** @returns {import("uplot").Series} */ ({ label, colour }) => ({
          label,
          stroke: themed(colour),
          width: 2,
          // Points keep a sample between two gaps visible.
          points: { show: true, size: 3, fill: themed(colour) },
          value: (_, value) => (value == null ? "" : rounded(value)),
        }),
      ),
    ],
  };
}

/**
 * A line chart over time that follows its container's width and the theme.
 * @param {{samples: Api.Sample[], series: Series[]}} props
 */
export function Chart({ samples, series }) {
  const container = useRef(/** @type {HTMLDivElement | null} */ (null));
  const chart = useRef(/** @type {import("uplot") | null} */ (null));
  /** @type {import("uplot").AlignedData} */
  const data = useMemo(
    () => [
      samples.map(({ time }) => instant(time).getTime() / 1000),
      ...series.map(({ value }) => samples.map((sample) => value(sample) ?? null)),
    ],
    [samples, series],
  );
  useEffect(() => {
    const host = container.current;
    if (!host) return;
    const plot = (chart.current = new window.uPlot(options(host, series), data, host));
    const redraw = () => plot.setSize({ width: host.clientWidth, height: HEIGHT });
    const observer = new ResizeObserver(redraw);
    observer.observe(host);
    addEventListener("themechange", redraw);
    return () => {
      removeEventListener("themechange", redraw);
      observer.disconnect();
      plot.destroy();
    };
  }, [series]);
  useEffect(() => chart.current?.setData(data), [data]);
  return h("div", { class: "chart", ref: container });
}
