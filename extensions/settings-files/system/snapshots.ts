/** Lets the snapshot of a running cluster replace what other files say about its brokers and topics. */
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { filesOf, isCluster, isOfZooKeeper } from "./choice.ts";
import { emptied, type Reading } from "./readings.ts";

const OF_CLIENTS = /^(producers|consumers)\[/;
const STORAGE_DOUBT =
  "a cluster does not describe its volumes, so they are taken to be persistent. To check that, also name the files that deploy it";

/** Of several snapshots, the last one counts. Named files come after those that are found in folders. */
export function preferSnapshot(readings: readonly Reading[]): readonly Reading[] {
  const snapshot = readings.findLast(isOfSnapshot);
  if (snapshot === undefined) return readings;
  const others = readings.filter((reading) => reading !== snapshot);
  const deployment = others.some((other) => isCluster(other) && !isOfSnapshot(other))
    ? snapshot.deployment
    : { ...snapshot.deployment, storageDoubt: STORAGE_DOUBT };
  return [{ ...snapshot, deployment }, ...others.map((other) => withoutCluster(other, snapshot))];
}

/** Drops the notes about values that a snapshot has, if there is one. */
export function unlessDescribed(
  notes: readonly SettingNote[],
  readings: readonly Reading[],
): readonly SettingNote[] {
  return readings.some(isOfSnapshot)
    ? notes.filter(({ unknown }) => !unknown?.keys.length || !unknown.keys.every(isDescribed))
    : notes;
}

function isDescribed(key: string): boolean {
  return /^(topics|kafka$|mode$|cluster\.)/.test(key);
}

function isOfSnapshot({ source }: Reading): boolean {
  return source.format === "snapshot";
}

/** Keeps what a cluster cannot describe: the clients, ZooKeeper's own files, the logs' sizes, and how it is deployed. */
function withoutCluster(reading: Reading, snapshot: Reading): Reading {
  if (isOfZooKeeper(reading) || reading.source.format === "log directories") return reading;
  const overrides = reading.overrides.filter(({ key }) => OF_CLIENTS.test(key));
  if (overrides.length === reading.overrides.length && reading.pools.length === 0) return reading;
  const {
    zones: _,
    groups: _groups,
    zookeeperHosts: __,
    releaseSource: _source,
    ...deployment
  } = reading.deployment;
  const { broker: ___, ...syntax } = reading.syntax;

  const notes = reading.notes.filter(({ unknown }) =>
    unknown === undefined
      ? overrides.length > 0
      : unknown.keys.length === 0 || !unknown.keys.every(isDescribed),
  );
  const replaced = `the brokers and topics of ${filesOf(snapshot)} replace those in ${filesOf(reading).join(", ")}`;
  return {
    ...emptied(reading),
    ...{ overrides, deployment, syntax, library: reading.library },
    notes: [...(isOfSnapshot(reading) ? [] : notes), remark("file", replaced, "chosen")],
  };
}
