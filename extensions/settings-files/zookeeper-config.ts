/** Reads ZooKeeper's own configuration, as in `zoo.cfg` or `zookeeper.properties`. */

import { ZOOKEEPER_DEFAULTS, type ZooKeeperConfig } from "../../src/model/zookeeper/config.ts";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import { ENSEMBLE_MAX } from "../../src/scenario/schema/scenario-schema.ts";
import { TIMING } from "../../src/scenario/settings/names/bearing.ts";
import { anyOf } from "../../src/scenario/settings/names/patterns.ts";
import { harmless } from "../../src/scenario/settings/read-settings.ts";
import { ZOOKEEPER_RANGES } from "../../src/scenario/settings/setting-ranges.ts";
import { distinctBy } from "../../src/util/group-by.ts";
import { baseName, type FileContents } from "./contents.ts";
import {
  hostOf,
  MACHINES_NOTE,
  type Server,
  SHARED_MACHINES,
  SHARED_MACHINES_WARNING,
} from "./hosts.ts";
import { asJavaReads } from "./java-readings.ts";
import { type Entry, readProperties } from "./text/properties.ts";
import { ANYTHING, MORE_PARTS, type Unknown, unknownSetting, VOTERS } from "./unknown.ts";
import { deviationsOf, GROUP_SETTING, groupsIn } from "./zookeeper-groups.ts";

const DOUBTFUL: Unknown = { ...MORE_PARTS, onlyIf: { of: "servers" } };
const SIZE = "cluster.zookeeper";
const SERVER = /^server\.(.+)$/;
const TYPICAL = /^(tickTime|initLimit|syncLimit|clientPort|dataDir|dynamicConfigFile)$/;
const OF_KAFKA = /^(broker\.id|node\.id|process\.roles|zookeeper\.connect|log\.dirs?|acks)$/;
const EXPRESSION = /[$<%]|\{\{|^@|^__/;
/** ZooKeeper's own default, which none of its samples and images keep. */
const DEFAULT_TICK = 3_000;

/** The model's setting for each of ZooKeeper's. */
const SIMULATED: { readonly [name: string]: keyof ZooKeeperConfig } = {
  tickTime: "tickTime",
  initLimit: "initLimit",
  syncLimit: "syncLimit",
  minSessionTimeout: "minSessionTimeoutTicks",
  maxSessionTimeout: "maxSessionTimeoutTicks",
  snapCount: "snapCount",
  commitLogCount: "commitLogCount",
  cnxTimeout: "electionConnectTimeoutMs",
};

/** The model behaves as if these had the following values, which are their defaults. */
const FIXED: { readonly [name: string]: string } = {
  forceSync: "yes",
  leaderServes: "yes",
  electionAlg: "3",
  syncEnabled: "true",
  "readonlymode.enabled": "false",
  localSessionsEnabled: "false",
  localSessionsUpgradingEnabled: "false",
  "snapshot.trust.empty": "false",
  peerType: "participant",
};

/** The settings that change how an ensemble fails. */
export const RELEVANT_SETTINGS: readonly string[] = [
  ...Object.keys(SIMULATED),
  ...Object.keys(FIXED),
];

/** Paths, ports, security, monitoring and housekeeping do not change how an ensemble fails. */
const WITHOUT_EFFECT = anyOf(
  String.raw`^data(Log)?Dir$ ^(secure)?[cC]lientPort ^max(Client)?Cnxns$ ^observerMasterPort$
  ^(admin|autopurge|4lw|metricsProvider|audit|jmx|log4j|zookeeper\.log)\. ^quorumListenOnAllIPs$
  ^(ssl|client\.portUnification|portUnification) ^(authProvider|kerberos|quorum\.auth|quorum\.cnxn)\.
  ^(requireClientAuthScheme|sessionRequireClientSASLAuth|jaasLoginRenew|skipACL|superUser)$
  ^(serverCnxnFactory|clientCnxnSocket|preAllocSize|standaloneEnabled|reconfigEnabled|tcpKeepAlive)$
  ^(myid|version|fsync\.warningthresholdms|globalOutstandingLimit|jute\.maxbuffer)$ ^enforce\.auth\.`,
);

function mayBeOfKafka({ name }: Entry): boolean {
  const places = ["broker", "topic", "producer", "consumer"] as const;
  return /kafka/i.test(name) || places.some((place) => unknownSetting(name, { place }));
}

/** A file that also has settings of Kafka's is ZooKeeper's only if its name says so. */
export function isZooKeeperConfig(entries: readonly Entry[], file: string): boolean {
  if (entries.some(({ name }) => OF_KAFKA.test(name))) return false;
  const typical = new Set(entries.flatMap(({ name }) => (TYPICAL.test(name) ? name : [])));
  const isTypical =
    typical.size > 1 ||
    typical.has("tickTime") ||
    entries.some(({ name, value }) => /^server\.\d+$/.test(name) && /:\d+:\d+/.test(value));
  return isTypical && (/zoo|zk/i.test(baseName(file)) || !entries.some(mayBeOfKafka));
}

/** Parses `host:2888:3888:observer;2181`. Returns null for anything else. */
export function serverOf(id: string, address: string): Server | null {
  const [, host, role = ""] =
    /^(\[[^\]]+\]|[\w.-]+):\d+(?::\d+)?(?:\|[^|;]+?:\d+:\d+)*(?::(observer|participant))?(?:;.*)?$/i.exec(
      address.trim(),
    ) ?? [];
  if (host === undefined) return null;
  return { id, host: hostOf(host), isObserver: role.toLowerCase() === "observer" };
}

/** Throws ScenarioError for a value with which ZooKeeper would not start. */
export function requireWholeNumbers(entries: readonly Entry[], contents: FileContents): void {
  for (const { name, value, line } of entries) {
    if (!Object.hasOwn(SIMULATED, name) || /^(-?\d+)?$/.test(value) || EXPRESSION.test(value))
      continue;
    const place = contents.locate(line);
    const message = `expected a whole number, but found "${value}". ZooKeeper would not start`;
    throw new ScenarioError(place.file, place.line, name, message);
  }
}

/** Reads the whole file of one server. `deployed` is the number of servers that something else shows. */
export function addZooKeeperConfig(
  own: readonly Entry[],
  contents: FileContents,
  deployed = 1,
): void {
  const entries = [...own, ...dynamicEntries(own, contents)];
  const matters = ({ name }: Entry): boolean =>
    SERVER.test(name) || RELEVANT_SETTINGS.includes(name);
  const written = [...new Map(entries.map((entry) => [entry.name, entry])).values()];
  const last = asJavaReads(written, contents, matters, "ZooKeeper");
  const lines = last.filter(({ name }) => SERVER.test(name));
  const servers = lines.map(({ name, value }) =>
    EXPRESSION.test(name + value) ? null : serverOf(name.replace(SERVER, "$1"), value),
  );
  const known = servers.filter((server) => server !== null);
  const unread = lines[servers.indexOf(null)];
  const isElsewhere = lines.length === 0 && own.some(({ name }) => name === "dynamicConfigFile");
  const { line = 1 } = unread ?? lines[0] ?? own[0] ?? {};
  if (unread !== undefined)
    contents.unknown(VOTERS, line, `${unread.name} is not an address such as zk1:2888:3888`);
  else if (lines.length === 0 && deployed > 1)
    contents.unknown(VOTERS, line, `no servers are listed, although ${deployed} are deployed`);
  else if (!isElsewhere) addServers(known, line, contents);
  warnOfFailedStart(lines, last, contents);
  const isMarked = ({ name, value }: Entry): boolean =>
    name === "peerType" && value === "observer" && known.some(({ isObserver }) => isObserver);
  const settings = last.filter(
    (entry) => !lines.includes(entry) && entry.name !== "dynamicConfigFile" && !isMarked(entry),
  );
  for (const entry of entries) contents.accounted.add(entry.line);
  if (!settings.some(({ name }) => name === "tickTime"))
    contents.setDefaults("ZooKeeper", { tickTime: DEFAULT_TICK }, "cluster.zookeeperConfig.");
  addZooKeeperSettings(settings, contents, DEFAULT_TICK);
}

/** For a server that runs on a host. In a container, `/tmp` may be a volume. */
export function doubtTemporaryData(entries: readonly Entry[], contents: FileContents): void {
  const folder = ["dataDir", "dataLogDir"]
    .map((name) => entries.findLast((entry) => entry.name === name))
    .find((entry) => /^\/tmp(\/|$)/.test(entry?.value.trim() ?? ""));
  if (folder === undefined) return;
  const { name, value, line } = folder;
  const text = `ZooKeeper's ${name} is ${value}, which many systems empty at a reboot, but trials keep it`;
  const settledBy = "cluster.ephemeral";
  const fix = `${name} out of /tmp, or add --set ${settledBy}=none if a reboot keeps it`;
  // An audit goes by the unknown value, and a trial or a search by the warning.
  const ofAudit: Unknown = { ...MORE_PARTS, onlyIf: { of: "power" }, remedy: `move ${fix}` };
  contents.unknown(ofAudit, line, text, name, { ...harmless("required-elsewhere"), settledBy });
  contents.warn(line, text, name, { onlyAfter: "quorum-reboot", settledBy, remedy: `Move ${fix}` });
}

/** `QuorumPeerConfig` rejects both mistakes in an ensemble. A start script may still add what is missing. */
function warnOfFailedStart(
  lines: readonly Entry[],
  entries: readonly Entry[],
  contents: FileContents,
): void {
  const [first, second] = lines;
  if (first === undefined || second === undefined) return;
  for (const limit of ["initLimit", "syncLimit"])
    if (!entries.some(({ name }) => name === limit))
      contents.warn(first.line, `${limit} is not set, and an ensemble does not start without it`);
  for (const { name, value, line } of lines) {
    const isVoter = !EXPRESSION.test(value) && serverOf(name, value)?.isObserver === false;
    if (isVoter && !/^(\[[^\]]+\]|[^:]+):\d+:\d+/.test(value.trim()))
      contents.warn(
        line,
        `${name} has no election port, and an ensemble does not start without it. Expected an address such as zk1:2888:3888`,
      );
  }
}

/** Records the voters. A server without a list runs standalone. */
export function addServers(
  servers: readonly Server[],
  line: number | undefined,
  contents: FileContents,
): void {
  const voters = servers.filter(({ isObserver }) => !isObserver);
  const observers = servers.filter(({ isObserver }) => isObserver).map(({ id }) => `server.${id}`);
  if (voters.length === 0 && observers.length > 0) {
    contents.unknown(VOTERS, line ?? null, "every server is an observer, so none can lead");
    return;
  }
  if (voters.length > ENSEMBLE_MAX) {
    const text = `${voters.length} servers vote, but at most ${ENSEMBLE_MAX} are simulated`;
    contents.unknown(VOTERS, line ?? null, text);
    return;
  }
  contents.set(SIZE, Math.max(1, voters.length), "zookeeper", line);
  contents.deployment = { ...contents.deployment, ensemble: servers };
  if (observers.length > 0)
    contents.remark(
      line ?? null,
      `observers do not vote, and are not simulated: ${observers.join(", ")}`,
      "outside",
    );
  const hosts = voters.flatMap(({ host }) => host ?? []);
  if (new Set(hosts).size < hosts.length)
    contents.warn(line ?? null, SHARED_MACHINES_WARNING, MACHINES_NOTE, SHARED_MACHINES);
}

function dynamicEntries(entries: readonly Entry[], contents: FileContents): Entry[] {
  const entry = entries.findLast(({ name }) => name === "dynamicConfigFile");
  if (entry === undefined) return [];
  const name = baseName(entry.value);
  const text = contents.neighbors.read(name);
  if (text !== null) return readProperties(text, contents.include(name, text) + 1);
  contents.unknown(VOTERS, entry.line, `${name} lists the servers, but is not beside it`);
  return [];
}

/**
 * Returns the first server's entries, without the simulated settings on which the servers disagree. Those
 * become unknown, as do the other servers' own settings that are not simulated.
 */
export function agreedEntries(
  [first = [], ...others]: readonly (readonly Entry[])[],
  contents: FileContents,
): Entry[] {
  const find = (entries: readonly Entry[], name: string): Entry | undefined =>
    entries.findLast((entry) => entry.name === name);
  const disputed = Object.keys(SIMULATED).filter((name) =>
    others.some((other) => find(other, name)?.value !== find(first, name)?.value),
  );
  for (const name of disputed) {
    const unknown = { keys: [`cluster.zookeeperConfig.${SIMULATED[name]}`] };
    const line = find([first, ...others].flat(), name)?.line ?? null;
    contents.unknown(unknown, line, `${name} is not applied: the servers disagree on it`, name);
  }
  const isExtra = ({ name, value }: Entry): boolean =>
    (Object.hasOwn(FIXED, name) || GROUP_SETTING.test(name)) && find(first, name)?.value !== value;
  const extras = distinctBy(others.flat().filter(isExtra), ({ name, value }) => `${name}=${value}`);
  addZooKeeperSettings(extras, contents);
  // The limits of a session count in ticks, and only make sense as a pair.
  const isOfSession = (name: string): boolean => /^(tickTime|m..SessionTimeout)$/.test(name);
  return first.filter(
    ({ name }) =>
      !disputed.includes(name) && !(name.endsWith("SessionTimeout") && disputed.some(isOfSession)),
  );
}

/** Applies the settings that the model has. Any other that may matter is unknown. */
export function addZooKeeperSettings(
  entries: readonly Entry[],
  contents: FileContents,
  defaultTick: number = ZOOKEEPER_DEFAULTS.tickTime,
): void {
  const amountOf = (name: string): number | undefined => {
    const value = entries.findLast((entry) => entry.name === name)?.value ?? "";
    return /^\d+$/.test(value) && Number(value) > 0 ? Number(value) : undefined;
  };
  const tick = amountOf("tickTime") ?? ZOOKEEPER_DEFAULTS.tickTime;
  const limits = {
    tick: entries.some(({ name }) => name === "tickTime") ? tick : defaultTick,
    shortest: amountOf("minSessionTimeout"),
    longest: amountOf("maxSessionTimeout"),
  };
  const ofGroups = reachOfGroups(entries, contents.deployment.ensemble ?? []);
  for (const entry of entries) {
    const { name, line } = entry;
    contents.accounted.add(line);
    if (Object.hasOwn(SIMULATED, name)) addSimulated(entry, limits, contents);
    else addUnsimulated(entry, GROUP_SETTING.test(name) ? ofGroups : reachOf(entry), contents);
  }
}

/** `reach` is null for a setting that changes nothing. */
function addUnsimulated(
  { name, line }: Entry,
  reach: Unknown | null,
  contents: FileContents,
): void {
  const remedy = `audit a copy of ${contents.locate(line).file} without the settings that are not simulated`;
  if (reach === null) contents.notes.push({ name, key: null });
  else contents.unknown({ ...reach, remedy }, line, `ZooKeeper's ${name} is not simulated`, name);
}

/** ZooKeeper syncs its log unless `forceSync` is exactly `no`, which a placeholder may turn out to be. */
function reachOf({ name, value }: Entry): Unknown | null {
  if (WITHOUT_EFFECT.test(name) || FIXED[name] === value.toLowerCase()) return null;
  if (name !== "forceSync") return DOUBTFUL;
  const mayNotSync = value === "no" || EXPRESSION.test(value);
  return mayNotSync ? { ...MORE_PARTS, onlyIf: { of: "power" } } : null;
}

/** Groups and weights matter only where they disagree with a majority about the servers that are left. */
function reachOfGroups(entries: readonly Entry[], servers: readonly Server[]): Unknown | null {
  const own = entries.filter(({ name }) => GROUP_SETTING.test(name));
  if (own.some(({ value }) => EXPRESSION.test(value)))
    return { ...ANYTHING, onlyIf: { of: "servers" } };
  const groups = groupsIn(own, servers);
  if (groups === null) return DOUBTFUL;
  const deviations = deviationsOf(groups);
  if (deviations?.failed.length === 0) return null;
  return { ...ANYTHING, onlyIf: { of: "servers", ...deviations } };
}

/** The length of a tick and the stated limits of a session's timeout, in milliseconds. */
interface Limits {
  readonly tick: number;
  readonly shortest: number | undefined;
  readonly longest: number | undefined;
}

function addSimulated({ name, value, line }: Entry, limits: Limits, contents: FileContents): void {
  const setting = SIMULATED[name] as keyof ZooKeeperConfig;
  const key = `cluster.zookeeperConfig.${setting}`;
  const unknown = { keys: [key] };
  const isInTicks = key.endsWith("Ticks");
  if (isInTicks && value === "-1") return;
  if (EXPRESSION.test(value) || value === "") {
    contents.warnComputed(line, name, unknown);
    return;
  }
  const {
    tick,
    shortest = ZOOKEEPER_DEFAULTS.minSessionTimeoutTicks * tick,
    longest = ZOOKEEPER_DEFAULTS.maxSessionTimeoutTicks * tick,
  } = limits;
  const { least, most } = ZOOKEEPER_RANGES[setting];
  const refuse = (reason: string): void =>
    contents.unknown(unknown, line, `${name}=${value} is not applied: ${reason}`, name);
  if (!/^\d+$/.test(value) || Number(value) < least || Number(value) > most)
    refuse(`expected a whole number from ${least} to ${most}`);
  else if (isInTicks && shortest > longest)
    refuse(`the shortest session timeout (${shortest}) exceeds the longest (${longest})`);
  else {
    const amount = isInTicks ? Math.max(1, Math.round(Number(value) / tick)) : Number(value);
    if (isInTicks && amount * tick !== Number(value))
      contents.warn(
        line,
        `${name}=${value} is rounded to whole ticks, which makes ${amount * tick}`,
        "file",
        { bearsOn: TIMING, remedy: `Set ${name}=${amount * tick}` },
      );
    contents.set(key, amount, name, line);
  }
}
