/** Decides which of ZooKeeper's own files describe the ensemble of the audited cluster. */
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { isSameHost, LOCALHOST } from "../hosts.ts";
import { withoutOtherPlane } from "../other-plane.ts";
import { listed } from "../text/listed.ts";
import { unknownNote } from "../unknown.ts";
import { filesOf, isOfZooKeeper } from "./choice.ts";
import type { Reading, Readings } from "./readings.ts";

const SIZE = "cluster.zookeeper";

/**
 * `named` are the files on the command line, and `mode` is the value of `--mode`. Puts the files that apply
 * last, so that they decide the size.
 */
export function withEnsemble(
  all: readonly Reading[],
  named: readonly string[],
  mode?: string,
): Readings {
  const files = all.filter(isOfZooKeeper);
  const rest = all.filter((one) => !files.includes(one));
  const { kept: others, notes: leftOut } =
    mode === undefined
      ? withoutOtherPlane(
          rest,
          files.some((file) => !isSample(file)),
        )
      : { kept: rest, notes: [] };
  const connect = others.flatMap(({ deployment }) => deployment.zookeeperHosts ?? []);
  const isNamed = (file: Reading): boolean => filesOf(file).some((path) => named.includes(path));
  const obstacle = obstacleIn(others, mode);
  const chosen = obstacle === null ? choose(files, others, connect, isNamed) : [];
  const left = files.filter((file) => !chosen.includes(file));
  const reason = obstacle ?? "a sample, or another ensemble";
  const size = Math.max(
    0,
    ...others.map(({ deployment }) => deployment.zookeeperHosts?.length ?? 0),
  );
  const { readings, notes } = reconciled(chosen, size);
  return {
    readings: [...others, ...readings],
    skipped: left.flatMap(filesOf).map((file) => ({ file, reason })),
    notes: [
      ...leftOut,
      ...notes,
      ...left
        .filter(isNamed)
        .map((file) => remark("file", `${filesOf(file)} is not applied: ${reason}`, "outside")),
    ],
  };
}

function obstacleIn(readings: readonly Reading[], mode: string | undefined): string | null {
  const modes = readings.flatMap(({ overrides }) => overrides.filter(({ key }) => key === "mode"));
  if ((mode ?? modes.at(-1)?.value) === "kraft") return "the cluster uses KRaft";
  return readings.some(({ deployment }) => deployment.isManaged)
    ? "the provider runs ZooKeeper"
    : null;
}

function choose(
  files: readonly Reading[],
  others: readonly Reading[],
  connect: readonly string[],
  isNamed: (file: Reading) => boolean,
): Reading[] {
  if (files.some(isNamed)) return files.filter(isNamed);
  const hostsOf = ({ deployment }: Reading): string[] =>
    (deployment.ensemble ?? []).flatMap(({ host }) => host ?? []);
  const matching = files.filter((file) =>
    hostsOf(file).some((host) => connect.some((other) => isSameHost(host, other))),
  );
  if (matching.length > 0) return matching;
  // A deployment has servers of its own, which a loose file may have nothing to do with.
  if (others.some(({ overrides }) => overrides.some(({ key }) => key === SIZE))) return [];
  const edited = files.filter((file) => !isSample(file));
  const isLocal = connect.length > 0 && connect.every((host) => host === LOCALHOST);
  if (edited.length === 0) return isLocal ? files.slice(0, 1) : [];
  const lists = edited.filter((file) => hostsOf(file).length > 0);
  return lists.length > 0 ? lists : edited;
}

/** Kafka and ZooKeeper come with the file of a standalone server that keeps its data in `/tmp`. */
function isSample({ source, deployment }: Reading): boolean {
  return (
    deployment.ensemble?.length === 0 && /^dataDir=\/tmp\/zookeeper\s*$/m.test(source.files[0].text)
  );
}

/** Makes a value unknown if the files disagree with each other, or with the `addresses` that brokers have. */
function reconciled(
  files: readonly Reading[],
  addresses: number,
): Pick<Readings, "readings" | "notes"> {
  const from = files.flatMap(filesOf);
  const valuesOf = (key: string): Set<string | undefined> =>
    new Set(files.map(({ overrides }) => overrides.findLast((one) => one.key === key)?.value));
  const keys = new Set(files.flatMap(({ overrides }) => overrides.map(({ key }) => key)));
  const disputed = [...keys].filter((key) => valuesOf(key).size > 1);
  const note = (key: string, text: string): SettingNote =>
    unknownNote({ keys: [key], from: from[0] ?? "" }, `${listed(from)}: ${text}`);
  const notes = disputed.map((key) =>
    note(
      key,
      `the servers' files disagree on ${key === SIZE ? "the voters" : key.split(".").at(-1)}`,
    ),
  );
  const isStandalone = files.some(({ deployment }) => deployment.ensemble?.length === 0);
  const lacksServers = isStandalone && addresses > 1;
  const text = `no servers are listed, although zookeeper.connect has ${addresses} addresses`;
  // The limits of a session count in ticks, and only make sense as a pair.
  const ofSession = /\.(tickTime|\w+Ticks)$/;
  const isSessionDisputed = disputed.some((key) => ofSession.test(key));
  const isUnknown = (key: string): boolean =>
    disputed.includes(key) ||
    (lacksServers && key === SIZE) ||
    (isSessionDisputed && key.endsWith("Ticks"));
  return {
    readings: files.map((file) => ({
      ...file,
      overrides: file.overrides.filter(({ key }) => !isUnknown(key)),
    })),
    notes: lacksServers ? [...notes, note(SIZE, text)] : notes,
  };
}
