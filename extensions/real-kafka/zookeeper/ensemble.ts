/** The ZooKeeper servers of a real cluster. */
import { join } from "node:path";
import {
  type BackendEnsemble,
  type ServerTree,
  zooKeeperConfigOf,
} from "../../../src/cluster/backend.ts";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import type { Ensemble } from "../../../src/observe/state/ensemble.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import type { SimNode } from "../../../src/sim/index.ts";
import type { AddZnodeClient } from "../../../src/workloads/znodes/library.ts";
import { withZnodeDriver } from "../install/zookeeper.ts";
import { propertiesOf, type Settings } from "../nodes/broker-settings.ts";
import type { Installation } from "../nodes/kafka-jvm.ts";
import type { MachineSpec, Watcher } from "../nodes/real-machine.ts";
import {
  connectString,
  writeServerId,
  ZOOKEEPER_DATA,
  ZOOKEEPER_MAIN,
  zooKeeperSettings,
} from "../nodes/zookeeper-server.ts";
import { EnsembleWatcher, type Hooks } from "../watchers/ensemble-watcher.ts";
import { type DriverHost, realZnodeClients } from "./driver.ts";

interface Host extends Pick<DriverHost, "world" | "folderOf" | "keepLine"> {
  readonly scenario: Scenario;
  readonly installation: Installation;
  readonly view: Ensemble;
  readonly hooks: Hooks;
  addServer(
    name: string,
    program: Pick<
      MachineSpec,
      "main" | "prepare" | "properties" | "watcher" | "installation" | "canRot"
    >,
  ): SimNode;
}

/** Real ZooKeeper fixes these when it loads its classes, which a warm JVM has already done. */
const MODEL_SETTINGS = [
  "electionFinalizeWaitMs",
  "electionNotificationTimeoutMs",
  "electionNotificationTimeoutMaxMs",
];

export class RealEnsemble implements BackendEnsemble {
  readonly release: string;
  readonly servers: readonly SimNode[];
  readonly notes: readonly string[];
  readonly addClient: AddZnodeClient;
  readonly #watcher: EnsembleWatcher;

  constructor(host: Host) {
    const { world, scenario, view } = host;
    const installation = host.installation.zooKeeper ?? host.installation;
    this.release = /\/zookeeper-(\d[^/:]*)\.jar/.exec(installation.jars)?.[1] ?? "unknown";
    this.#watcher = new EnsembleWatcher(world, view, host.hooks);
    // ZooKeeper does not sync its first snapshot and cannot start without it. In a real cluster it
    // would have reached the disk long ago.
    world.observers.on("ZkLeaderServing", () => {
      if (view.lastCommitted > 0) return;
      for (const { disk } of this.servers) disk.writeBack();
    });
    const names = Array.from({ length: scenario.cluster.zookeeper }, (_, i) => `zk${i + 1}`);
    const settings = zooKeeperSettings(names, zooKeeperConfigOf(scenario));
    this.servers = names.map((name, i) => {
      const disk = join(host.folderOf(name), "disk");
      return host.addServer(name, {
        installation: () => installation,
        main: ZOOKEEPER_MAIN,
        canRot: false,
        prepare: () => writeServerId(disk, i + 1),
        properties: () => propertiesOf(settings),
        watcher: withSettings(
          this.#watcher.watcher(i + 1, join(disk, ZOOKEEPER_DATA)),
          name,
          settings,
        ),
      });
    });
    this.notes = MODEL_SETTINGS.filter((key) => key in scenario.cluster.zookeeperConfig).map(
      (key) => `${key} applies only to the model, so the real servers keep ZooKeeper's default`,
    );
    this.addClient = realZnodeClients({
      ...host,
      connectString: connectString(names),
      code: () => withZnodeDriver(installation),
    });
  }

  treeOf(server: number): ServerTree | null {
    return this.#watcher.treeOf(server);
  }
}

/** Extends a watcher to end the trial if its server does not use the settings that it was given. */
function withSettings(watcher: Watcher, name: string, given: Settings): Watcher {
  return {
    ...watcher,
    reported(report) {
      for (const [key, used] of report.kind === "peer-settings" ? report.settings : []) {
        if (used !== String(given[key]))
          throw new TrialInconclusive(`${name} was given ${key}=${given[key]}, but uses ${used}`);
      }
      watcher.reported(report);
    },
  };
}
