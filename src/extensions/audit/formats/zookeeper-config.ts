/** Reads ZooKeeper's own configuration, as in `zoo.cfg` or `zookeeper.properties`. */
import { ZOOKEEPER_DEFAULTS, type ZooKeeperConfig } from "../../../model/zookeeper/config.ts";
import { ScenarioError } from "../../../scenario/scenario-error.ts";
import { anyOf } from "../../../scenario/settings/names/patterns.ts";
import { baseName, type FileContents } from "./contents.ts";
import { hostOf, MACHINES_NOTE, type Server, SHARED_MACHINES_WARNING } from "./hosts.ts";
import { type Entry, readProperties } from "./text/properties.ts";
import { ANYTHING, MORE_PARTS } from "./unknown.ts";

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

/** Paths, ports, security, monitoring and housekeeping do not change how an ensemble fails. */
const WITHOUT_EFFECT = anyOf(
  String.raw`^data(Log)?Dir$ ^(secure)?[cC]lientPort ^max(Client)?Cnxns$ ^observerMasterPort$
  ^(admin|autopurge|4lw|metricsProvider|audit|jmx|log4j|zookeeper\.log)\. ^quorumListenOnAllIPs$
  ^(ssl|client\.portUnification|portUnification) ^(authProvider|kerberos|quorum\.auth|quorum\.cnxn)\.
  ^(requireClientAuthScheme|sessionRequireClientSASLAuth|jaasLoginRenew|skipACL|superUser)$
  ^(serverCnxnFactory|clientCnxnSocket|preAllocSize|standaloneEnabled|reconfigEnabled|tcpKeepAlive)$
  ^(myid|version|fsync\.warningthresholdms|globalOutstandingLimit|jute\.maxbuffer)$ ^enforce\.auth\.`,
);

export function isZooKeeperConfig(entries: readonly Entry[]): boolean {
  if (entries.some(({ name }) => OF_KAFKA.test(name))) return false;
  const typical = new Set(entries.flatMap(({ name }) => (TYPICAL.test(name) ? name : [])));
  return (
    typical.size > 1 ||
    typical.has("tickTime") ||
    entries.some(({ name, value }) => /^server\.\d+$/.test(name) && /:\d+:\d+/.test(value))
  );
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

/** Reads the whole file of one server. Throws ScenarioError. */
export function addZooKeeperConfig(own: readonly Entry[], contents: FileContents): void {
  const entries = [...own, ...dynamicEntries(own, contents)];
  const last = [...new Map(entries.map((entry) => [entry.name, entry])).values()];
  const lines = last.filter(({ name }) => SERVER.test(name));
  const servers = lines.map(({ name, value }) =>
    EXPRESSION.test(name + value) ? null : serverOf(name.replace(SERVER, "$1"), value),
  );
  const known = servers.filter((server) => server !== null);
  const unread = lines[servers.indexOf(null)];
  const isElsewhere = lines.length === 0 && own.some(({ name }) => name === "dynamicConfigFile");
  const { line = 1 } = unread ?? lines[0] ?? own[0] ?? {};
  if (unread !== undefined)
    contents.unknown(
      { keys: [SIZE] },
      line,
      `${unread.name} is not an address such as zk1:2888:3888`,
    );
  else if (!isElsewhere) addServers(known, line, contents);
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

/** Records the voters. A server without a list runs standalone. */
export function addServers(
  servers: readonly Server[],
  line: number | undefined,
  contents: FileContents,
): void {
  const voters = servers.filter(({ isObserver }) => !isObserver);
  const observers = servers.filter(({ isObserver }) => isObserver).map(({ id }) => `server.${id}`);
  if (voters.length === 0 && observers.length > 0) {
    contents.unknown(
      { keys: [SIZE] },
      line ?? null,
      "every server is an observer, so none can lead",
    );
    return;
  }
  contents.set(SIZE, Math.max(1, voters.length), "zookeeper", line);
  contents.deployment = { ...contents.deployment, ensemble: servers };
  if (observers.length > 0)
    contents.warn(
      line ?? null,
      `observers do not vote, and are not simulated: ${observers.join(", ")}`,
    );
  const hosts = voters.flatMap(({ host }) => host ?? []);
  if (new Set(hosts).size < hosts.length)
    contents.warn(line ?? null, SHARED_MACHINES_WARNING, MACHINES_NOTE);
}

function dynamicEntries(entries: readonly Entry[], contents: FileContents): Entry[] {
  const entry = entries.findLast(({ name }) => name === "dynamicConfigFile");
  if (entry === undefined) return [];
  const name = baseName(entry.value);
  const text = contents.neighbors.read(name);
  if (text !== null) return readProperties(text, contents.include(name, text) + 1);
  contents.unknown({ keys: [SIZE] }, entry.line, `${name} lists the servers, but is not beside it`);
  return [];
}

/** Keeps the variables of an image that stand for settings which matter, under ZooKeeper's names. */
export function settingsInVariables(variables: readonly Entry[]): Entry[] {
  const squashed = (name: string): string => name.toLowerCase().replace(/[._]/g, "");
  const names = [...Object.keys(SIMULATED), ...Object.keys(FIXED)].filter(
    (name) => name !== "peerType",
  );
  return variables.flatMap((variable) => {
    const own = squashed(variable.name.replace(/^ZOO(KEEPER)?_/, ""));
    const name = names.find((known) => squashed(known) === own);
    return name === undefined ? [] : { ...variable, name };
  });
}

/** Applies the settings that the model has. Any other that may matter is unknown. Throws ScenarioError. */
export function addZooKeeperSettings(
  entries: readonly Entry[],
  contents: FileContents,
  defaultTick: number = ZOOKEEPER_DEFAULTS.tickTime,
): void {
  const tick = Number(entries.findLast(({ name }) => name === "tickTime")?.value) || defaultTick;
  for (const entry of entries) {
    const { name, value, line } = entry;
    contents.accounted.add(line);
    if (Object.hasOwn(SIMULATED, name)) addSimulated(entry, tick, contents);
    else if (WITHOUT_EFFECT.test(name) || FIXED[name] === value.toLowerCase())
      contents.notes.push({ name, key: null });
    else {
      const remedy = `audit a copy of ${contents.locate(line).file} without the settings that are not simulated`;
      // Groups and weights decide what a majority is.
      const unknown = /^(group|weight)\.|^peerType$/.test(name) ? ANYTHING : MORE_PARTS;
      contents.unknown({ ...unknown, remedy }, line, `ZooKeeper's ${name} is not simulated`, name);
    }
  }
}

function addSimulated({ name, value, line }: Entry, tick: number, contents: FileContents): void {
  const key = `cluster.zookeeperConfig.${SIMULATED[name]}`;
  const isInTicks = key.endsWith("Ticks");
  if (isInTicks && value === "-1") return;
  if (EXPRESSION.test(value) || value === "") {
    contents.warnComputed(line, name, { keys: [key], onlyAdds: true });
    return;
  }
  if (!/^\d+$/.test(value)) {
    const place = contents.locate(line);
    const message = `expected a whole number, but found "${value}". ZooKeeper would not start`;
    throw new ScenarioError(place.file, place.line, name, message);
  }
  const amount = isInTicks ? Math.max(1, Math.round(Number(value) / tick)) : Number(value);
  if (isInTicks && amount * tick !== Number(value))
    contents.warn(line, `${name}=${value} is rounded to whole ticks, which makes ${amount * tick}`);
  contents.set(key, amount, name, line);
}
