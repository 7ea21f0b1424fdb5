import { peerName } from "../cluster/model.js";
import { div, h } from "../ui/dom.js";
import { names, rounded, sum } from "../ui/format.js";
import { loaded, useGet } from "../ui/resource.js";
import { card, notice, stat } from "../ui/widgets.js";
import { Chart } from "./chart.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {Api.Sample} sample */
const errors = ({ read, write, other }) =>
  read.errors_per_sec + write.errors_per_sec + other.errors_per_sec;

/** @type {import("./chart.js").Series[]} */
const RATES = [
  { label: "Reads", colour: "--series-0", value: (sample) => sample.read.per_sec },
  { label: "Writes", colour: "--series-2", value: (sample) => sample.write.per_sec },
  { label: "Other", colour: "--faint", value: (sample) => sample.other.per_sec },
  { label: "Errors", colour: "--bad", value: (sample) => errors(sample) || null },
];

/** @type {import("./chart.js").Series[]} */
const LATENCIES = [
  { label: "Read p50", colour: "--series-0", value: (sample) => sample.read.p50_ms },
  { label: "Read p99", colour: "--series-4", value: (sample) => sample.read.p99_ms },
  { label: "Write p50", colour: "--series-2", value: (sample) => sample.write.p50_ms },
  { label: "Write p99", colour: "--series-1", value: (sample) => sample.write.p99_ms },
];

/**
 * Shows the request rates and latencies of all peers.
 * @param {{overview: Api.Overview}} props
 */
export function Traffic({ overview }) {
  /** @type {Resource<Api.History>} */
  const history = useGet("/telemetry/history", 5000);
  return loaded(history, "the request history", ({ samples: all, interval_sec, missing_peers }) => {
    // The history is padded with zeros before the oldest peer started.
    const uptime = Math.max(
      ...overview.peers.map((peer) => peer.resources?.uptime_sec ?? Infinity),
    );
    const samples = all.slice(-Math.ceil(Math.max(uptime, 60) / interval_sec));
    const recent = samples.slice(-Math.ceil(60 / interval_sec));
    /**
     * @param {string} label
     * @param {(sample: Api.Sample) => number} value
     */
    const rate = (label, value) =>
      stat(label, rounded(sum(recent, value) / recent.length, " / s"), "in the last minute");
    const p99 = recent.flatMap((sample) => sample.read.p99_ms ?? []);
    return [
      missing_peers.length > 0 &&
        notice(
          "warn",
          `These figures omit ${names(
            missing_peers.map((id) => peerName(overview, id)),
            5,
          )}.`,
        ),
      div(
        "stats",
        rate("Reads", (sample) => sample.read.per_sec),
        rate("Writes", (sample) => sample.write.per_sec),
        rate("Errors", errors),
        stat(
          "Read latency",
          rounded(p99.length ? Math.max(...p99) : null, " ms"),
          "peak p99, last minute",
        ),
      ),
      div(
        "columns",
        card("Requests per second", null, h(Chart, { samples, series: RATES })),
        card("Latency in milliseconds", null, h(Chart, { samples, series: LATENCIES })),
      ),
    ];
  });
}
