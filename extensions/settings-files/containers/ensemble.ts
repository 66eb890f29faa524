/** Reads the ensemble that a container of ZooKeeper belongs to. */
import type { FileContents } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import { VOTERS } from "../unknown.ts";
import { addZooKeeperConfig, addZooKeeperSettings, agreedEntries } from "../zookeeper-config.ts";
import { settingsInVariables, systemPropertiesIn } from "../zookeeper-variables.ts";
import { hostsIn } from "./addresses.ts";

export interface ZooKeeperContainer {
  readonly name: string;
  readonly line: number;
  readonly environment: readonly Entry[];
  /** The settings in a mounted `zoo.cfg`, or null if that file cannot be read. */
  readonly zooKeeperFile?: readonly Entry[] | null | undefined;
}

/** The names that ZooKeeper's images give its file. */
export const ZOOKEEPER_FILES: readonly string[] = ["zoo.cfg", "zookeeper.properties"];

const SERVER_LIST = /^ZOO(KEEPER)?_SERVERS$/;

export function ensembleOf({ environment }: ZooKeeperContainer): string[] {
  const list = environment.find(({ name }) => SERVER_LIST.test(name))?.value;
  return hostsIn(list?.replace(/;[\d.]*:?\d+(?=\s|$)/g, " "));
}

type Configured = Pick<ZooKeeperContainer, "zooKeeperFile" | "environment">;

function entriesOf({ zooKeeperFile, environment }: Configured): Entry[] {
  // The images write their variables only to a file that does not exist yet.
  const written = zooKeeperFile ?? settingsInVariables(environment);
  const listsObservers = [...environment, ...written].some(({ value }) =>
    /:observer\b/i.test(value),
  );
  return [...systemPropertiesIn(environment), ...written].filter(
    ({ name }) => name !== "peerType" || !listsObservers,
  );
}

/** The first server's list of voters counts. `voters` is the size that the deployment shows. */
export function addServerSettings(
  servers: readonly [Configured, ...Configured[]],
  voters: number,
  contents: FileContents,
): void {
  const readable = servers.filter(({ zooKeeperFile }, i) => i === 0 || zooKeeperFile !== null);
  const entries = agreedEntries(readable.map(entriesOf), contents);
  if (servers[0].zooKeeperFile) addZooKeeperConfig(entries, contents, voters);
  else addZooKeeperSettings(entries, contents);
}

/** `count` is the number of containers, which stands for a list of servers that is not written down. */
export function addEnsemble(
  servers: readonly [ZooKeeperContainer, ...ZooKeeperContainer[]],
  count: number,
  contents: FileContents,
): void {
  const [server] = servers;
  const { zooKeeperFile, environment, line } = server;
  const list = environment.find(({ name }) => SERVER_LIST.test(name));
  const observers = list?.value.match(/:observer\b/gi)?.length ?? 0;
  const voters = Math.max(1, (ensembleOf(server).length || count) - observers);
  if (zooKeeperFile === null)
    contents.unknown(VOTERS, line, `the mounted configuration of ${server.name} is not read`);
  addServerSettings(servers, voters, contents);
  const { ensemble } = contents.deployment;
  const listed = ensemble?.filter(({ isObserver }) => !isObserver).length ?? voters;
  if (listed > count) {
    const text = `${listed} ZooKeeper servers vote, but this file starts only ${count}. All of them run in this trial`;
    contents.warn(list?.line ?? line, text);
  }
  if (ensemble !== undefined) return;
  if (list !== undefined && observers > 0)
    contents.remark(list.line, "observers do not vote, and are not simulated", "outside");
  contents.set("cluster.zookeeper", voters, "zookeeper", line);
}
