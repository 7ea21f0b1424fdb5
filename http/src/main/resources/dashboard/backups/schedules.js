import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { parse } from "../api/json.js";
import { ask } from "../ui/dialog.js";
import { div } from "../ui/dom.js";
import { countInput, input, select } from "../ui/fields.js";
import { count, duration, instant, names } from "../ui/format.js";
import { loaded, useGlobalList } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { age, badge, button, captioned, card, empty, notice } from "../ui/widgets.js";
/** @import { Values } from "../ui/fields.js" */
/** @import { Resource } from "../ui/resource.js" */

const HOUR = 3600;
/** The server's limits. Its errors name the fields of the API, which are in seconds. */
const MAX_INTERVAL_DAYS = 366;
const MAX_KEPT = 1000;

/** @type {Api.Schedule} */
const DAILY = {
  name: "daily",
  collections: [],
  interval_sec: 24 * HOUR,
  offset_sec: 0,
  keep_last: 7,
  verify: false,
};

/** @returns {Resource<Api.ScheduleStatus[]>} */
export const useSchedules = () => useGlobalList("/backups/schedules", 5000);

/** @param {{collections: string[]}} props */
export function Schedules({ collections }) {
  const resource = useSchedules();
  const all = resource.data ?? [];
  const [rows, pages] = usePages(all, 5);
  const create = () =>
    ask({
      title: "New schedule",
      fields: [
        input(
          "Name",
          "name",
          { defaultValue: DAILY.name, maxLength: 64 },
          "Letters, digits, _ and -",
        ),
        fields(DAILY, collections),
      ],
      verb: "Create",
      run: (value) => {
        const name = value("name");
        if (all.some((each) => each.name === name))
          throw new Error(`The schedule “${name}” already exists.`);
        return save(name, value);
      },
      done: "The schedule was created.",
    });
  return card(
    "Schedules",
    can.manage() && resource.data && button("New schedule", create),
    loaded(resource, "schedules", () =>
      rows.length === 0
        ? empty(
            "No schedules yet",
            "A schedule makes backups at an interval, and deletes its oldest ones.",
          )
        : scheduleTable(rows, collections),
    ),
    rows.map(({ name, last_error }) => last_error && notice("bad", `${name}: ${last_error}`)),
    pages,
  );
}

/**
 * @param {Api.ScheduleStatus[]} rows
 * @param {string[]} collections
 */
const scheduleTable = (rows, collections) =>
  table(rows, (row) => row.name, [
    ["Name", (row) => captioned(row.name, scopeName(row.collections))],
    ["Status", status],
    ["Last good backup", (row) => age(row.last_success_at ?? null)],
    ["Next run", nextRun],
    ["Every", (row) => duration(row.interval_sec)],
    ["Keeps", (row) => count(row.keep_last), "number"],
    ["Verifies", (row) => (row.verify ? "Yes" : "No")],
    [
      "",
      (row) =>
        can.manage() && [
          button("Change", () => change(row, collections), "quiet"),
          button("Delete", () => remove(row.name), "quiet danger"),
        ],
      "actions",
    ],
  ]);

/** @param {string[]} collections */
const scopeName = (collections) => names(collections, 3) || "All collections";

/** @param {Api.ScheduleStatus} schedule */
function status({ overdue, last_error, last_success_at }) {
  if (overdue) return badge("bad", "Overdue");
  if (last_error) return badge("warn", "Failed");
  return last_success_at ? badge("good", "On time") : badge("plain", "Waiting");
}

/** @param {Api.ScheduleStatus} schedule */
function nextRun({ next_run_at }) {
  const seconds = (instant(next_run_at).getTime() - Date.now()) / 1000;
  return seconds < 1 ? "now" : `in ${duration(seconds)}`;
}

/**
 * @param {Api.Schedule} schedule
 * @param {string[]} collections
 */
function fields(schedule, collections) {
  // The current scope comes first, and may list several collections.
  const scopes = new Map(
    [schedule.collections, [], ...collections.map((name) => [name])].map((scope) => [
      JSON.stringify(scope),
      scopeName(scope),
    ]),
  );
  /** @param {number} seconds */
  const hours = (seconds) => ({
    type: "number",
    min: 0,
    step: "any",
    defaultValue: Number((seconds / HOUR).toFixed(4)),
  });
  return [
    select("Collections", "collections", [...scopes]),
    div(
      "pair",
      input(
        "Interval in hours",
        "interval",
        hours(schedule.interval_sec),
        "24 is daily, and 0.5 every 30 minutes.",
      ),
      input(
        "Offset in hours",
        "offset",
        hours(schedule.offset_sec),
        "With 3, a daily backup starts at 03:00 UTC.",
      ),
      countInput(
        "Backups to keep",
        "keep",
        schedule.keep_last,
        "Older ones of this schedule are deleted.",
      ),
      select(
        "Verify each backup",
        "verify",
        schedule.verify ? ["Yes", "No"] : ["No", "Yes"],
        "Reads all its files back.",
      ),
    ),
  ];
}

/**
 * @param {string} name
 * @param {Values} value
 */
function save(name, value) {
  const interval_sec = Math.round(Number(value("interval")) * HOUR);
  const offset_sec = Math.round(Number(value("offset")) * HOUR);
  const keep_last = Number(value("keep"));
  if (interval_sec < 1 || interval_sec > MAX_INTERVAL_DAYS * 24 * HOUR)
    throw new Error(`The interval must be from one second to ${MAX_INTERVAL_DAYS} days.`);
  if (offset_sec >= interval_sec) throw new Error("The offset must be less than the interval.");
  if (keep_last > MAX_KEPT) throw new Error(`A schedule keeps at most ${count(MAX_KEPT)} backups.`);
  return request("PUT", path`/backups/schedules/${name}`, {
    collections: parse(value("collections")),
    interval_sec,
    offset_sec,
    keep_last,
    verify: value("verify") === "Yes",
  });
}

/**
 * @param {Api.Schedule} schedule
 * @param {string[]} collections
 */
function change(schedule, collections) {
  ask({
    title: `Change ${schedule.name}`,
    fields: fields(schedule, collections),
    verb: "Save",
    run: (value) => save(schedule.name, value),
    done: "The schedule was saved.",
  });
}

/** @param {string} name */
function remove(name) {
  ask({
    title: "Delete schedule",
    text: `“${name}” will make no more backups. Its existing backups stay.`,
    verb: "Delete schedule",
    destructive: true,
    run: () => request("DELETE", path`/backups/schedules/${name}`),
    done: "The schedule was deleted.",
  });
}
