/** What a running cluster reports about its partitions and settings. None of it is the user's mistake. */
import { NO_LIMIT } from "../../../src/model/kafka/config.ts";
import { BROKER_SETTINGS, TOPIC_SETTINGS } from "../../../src/scenario/schema/setting-schema.ts";
import { readSettings } from "../../../src/scenario/settings/read-settings.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { FileContents } from "../contents.ts";
import type { Placed } from "../names/owners.ts";
import { listed } from "../text/listed.ts";

/** A smaller limit would reject the batches of the simulated producer. */
const MESSAGE_BYTES_MIN = 1_024;

/** The largest sizes that a scenario takes. */
export const SIZES_MAX: { readonly [field: string]: number } = {
  partitions: 10_000,
  brokers: 300,
  controllers: 7,
  zookeeper: 7,
};

/** Rewrites each setting as the model takes it, or replaces it with a warning. */
export function adaptReportedSettings(contents: FileContents): void {
  const values = new Map<string, { readonly value: string | null }>();
  const keyOf = ({ place, name, value }: Placed): string => `${place} ${name}=${value}`;
  const rejected: Placed[] = [];
  for (const entry of contents.entries.splice(0)) {
    const { value } = getOrCreate(values, keyOf(entry), () => ({ value: adapted(entry) }));
    if (value === null) rejected.push(entry);
    else contents.entries.push({ ...entry, value });
  }
  for (const same of groupBy(rejected, keyOf).values()) {
    const [{ name, value, line }] = same;
    const owners = listed(same.map(({ topic }) => topic ?? "the brokers"));
    contents.warn(
      line,
      `the model cannot take ${name}="${value}" of ${owners}, so the default applies`,
    );
  }
  for (const [i, size] of contents.shape.entries()) {
    const most = SIZES_MAX[size.key.slice(size.key.lastIndexOf(".") + 1)];
    if (most === undefined || Number(size.value) <= most) continue;
    contents.shape[i] = { ...size, value: `${most}` };
    contents.warn(
      size.line ?? null,
      `the model cannot take ${size.key}=${size.value}, so a trial has at most ${most}`,
    );
  }
}

function adapted({ name, value: reported, place }: Placed): string | null {
  const value = equivalentOf(name, reported);
  if (/^(max\.message|message\.max)\.bytes$/.test(name) && Number(value) < MESSAGE_BYTES_MIN)
    return null;
  const schemas = place === "topic" ? TOPIC_SETTINGS : BROKER_SETTINGS;
  const isTaken = Object.entries(readSettings({ [name]: value }, place).config).every(
    ([key, typed]) =>
      schemas[key]?.safeParse(typeof typed === "number" ? Math.min(typed, NO_LIMIT) : typed)
        .success ?? true,
  );
  return isTaken ? value : null;
}

function equivalentOf(name: string, value: string): string {
  // Java prints a small number with an exponent.
  if (/^\d\.\d+E-\d+$/.test(value)) return Number(value).toFixed(6);
  // Any negative retention means that there is no limit.
  if (/^(log\.|metadata\.max\.)?retention\.\w+$/.test(name) && Number(value) < 0) return "-1";
  return name.endsWith("cleanup.policy") ? [...new Set(value.split(/\s*,\s*/))].join() : value;
}
