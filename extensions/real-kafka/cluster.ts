/**
 * The real Kafka backend of trials and of `trial compare`: unmodified brokers, with KRaft controllers or
 * ZooKeeper servers. Its nodes have the same names as the model's, so clients, faults and checks work
 * unchanged.
 */

import { appendFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Finding } from "../../src/checks/finding.ts";
import type { KafkaShadow } from "../../src/checks/invariants/shadow/kafka-shadow.ts";
import {
  addressesOf,
  type BackendChecks,
  brokerConfigOf,
  type ClusterBackend,
  type JvmStart,
  rackOf,
} from "../../src/cluster/backend.ts";
import { CannotRunKafka, TrialInconclusive } from "../../src/cluster/errors.ts";
import type { SocketHandler, VirtualSocket } from "../../src/cluster/sockets.ts";
import type { ExchangeListener } from "../../src/cluster/wire/wire-session.ts";
import type { ClusterAddresses } from "../../src/model/clients/api.ts";
import type { BrokerConfig } from "../../src/model/kafka/config.ts";
import { setSocketBuffers } from "../../src/model/kafka/network/socket-buffers.ts";
import type { QuorumNodeHalted } from "../../src/model/kafka/quorum/observations.ts";
import { ClusterView } from "../../src/observe/state/cluster-view.ts";
import type { Plane } from "../../src/observe/state/control-planes.ts";
import {
  type Registration,
  registeredByEnsemble,
  registeredByQuorum,
} from "../../src/observe/state/registrations.ts";
import { brokerIds } from "../../src/scenario/cluster/broker-ids.ts";
import { controllerConfig } from "../../src/scenario/rollout/files.ts";
import { hasDynamicVoters } from "../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import {
  formatTime,
  MILLISECOND,
  type Observers,
  type ProcessContext,
  type SimNode,
  type World,
} from "../../src/sim/index.ts";
import { INODES, warmTrialFolder } from "../runtime/jvm/index.ts";
import { temporaryFolder } from "../runtime/temporary-folder.ts";
import type { BrokerRules } from "./checks/broker-rules.ts";
import { duplicateLogIn } from "./checks/known-failures.ts";
import { type NodeRules, withNodeRules } from "./checks/node-rules.ts";
import { RealChecks } from "./checks/real-checks.ts";
import { attributeTruncationsToHighWatermark } from "./decode/older-versions.ts";
import type { ReplicaState, Report } from "./decode/probe-reports.ts";
import { isBeforeKafka4, requireServers, requireSupported } from "./limits.ts";
import { copyLogs } from "./logs-folder.ts";
import { MISSING_OBSERVATIONS } from "./missing-observations.ts";
import { ApplicationTap, onCommitAccepted, produceExchangeOf } from "./network/application-tap.ts";
import { openTraffic } from "./network/broker-traffic.ts";
import {
  CLIENT_PORT,
  headStartMs,
  type Role,
  type Server,
  serverProperties,
  serversOf,
  smallSegments,
  topicSettings,
} from "./nodes/broker-settings.ts";
import { Deployments, type FeatureListener, type Install } from "./nodes/deployments.ts";
import { type FirstVoter, METADATA_LOG } from "./nodes/first-voters.ts";
import { formatDisk, randomUuid } from "./nodes/format-disk.ts";
import { type Installation, jvmStartOf } from "./nodes/kafka-jvm.ts";
import { logFoldersOf } from "./nodes/log-folders.ts";
import { isIndex } from "./nodes/real-disk.ts";
import { type MachineSpec, RealMachine, type Watcher } from "./nodes/real-machine.ts";
import { STOPPED, Supervisor } from "./nodes/supervisor.ts";
import { Rollout } from "./rollout/rollout.ts";
import { BrokerWatcher } from "./watchers/broker-watcher.ts";
import { withClock } from "./watchers/clock-watcher.ts";
import { withConfig } from "./watchers/config-watcher.ts";
import { watchElections } from "./watchers/elections.ts";
import { Evidence } from "./watchers/evidence.ts";
import { assignmentStepOf } from "./watchers/group-assignments.ts";
import { positionStepsOf } from "./watchers/group-positions.ts";
import { withFailures } from "./watchers/process-failures.ts";
import { QuorumWatcher } from "./watchers/quorum-watcher.ts";
import { watchReassignments } from "./watchers/reassignment-watcher.ts";
import { withRolloutEvents } from "./watchers/rollout-controller.ts";
import { withZooKeeper } from "./watchers/zookeeper-broker.ts";
import { RealEnsemble } from "./zookeeper/ensemble.ts";

const FIRST_LINE_OF_EXCEPTIONS = /^(Caused by: )?[\w.$]+(Exception|Error): /;
const FIRST_LINE_OF_ERRORS = /\b(ERROR|FATAL)\b/;

/** No fault is injected this early after a process starts. */
const BOOT = 100 * MILLISECOND;

interface RealOptions {
  readonly installation: Installation;
  /** Provides the other releases that a rollout names. */
  readonly install?: Install;
  /** Where to keep the nodes' files after the trial, or null to delete them. */
  readonly logs: string | null;
  /** Runs the copy of those files, and reports its failure. By default, that throws. */
  readonly attempt?: ((copy: () => void) => void) | undefined;
  /**
   * If true, the invariants also see the acknowledgments to clients that are not built in. Otherwise
   * the clients' history has to cover those.
   */
  readonly observesAllProducers?: boolean;
}

export class RealCluster implements ClusterBackend {
  readonly world: World;
  readonly real: string;
  readonly jvmStart: JvmStart;
  readonly evidence: Evidence;
  readonly notes: string[];
  readonly unjudged: ReadonlyMap<string, string>;
  readonly derived: Observers;
  readonly missingKinds = MISSING_OBSERVATIONS;
  readonly rollout: Rollout | undefined;
  readonly ensemble: RealEnsemble | undefined;
  readonly zooKeepers: readonly SimNode[];
  readonly controllers: readonly SimNode[];
  readonly brokers: readonly SimNode[];
  readonly addresses: ClusterAddresses;
  readonly config: BrokerConfig;
  readonly #folder: ReturnType<typeof temporaryFolder>;
  readonly #installation: Installation;
  readonly #logs: string | null;
  readonly #attempt: (copy: () => void) => void;
  readonly #observesAllProducers: boolean;
  readonly #scenario: Scenario;
  readonly #own = new Map<number, Partial<BrokerConfig>>();
  readonly #deployments: Deployments;
  readonly #supervisor: Supervisor;
  readonly #view: ClusterView;
  readonly #servers: readonly Server[];
  /** Empty unless the quorum is dynamic. */
  readonly #firstVoters: readonly FirstVoter[];
  readonly #watched: BrokerWatcher;
  readonly #reportReassignments: () => void;
  readonly #clusterId: string;
  /** The probe's last report on each replica, by broker id and then by partition name. */
  readonly #replicas = new Map<number, Map<string, ReplicaState>>();
  #checks: RealChecks | null = null;
  /** The name of the topic with this id. */
  readonly #topicOf = (id: string): string =>
    [...this.#view.topics].find(([, [first]]) => first?.topicId === id)?.[0] ?? id;

  constructor(world: World, scenario: Scenario, options: RealOptions) {
    const { installation, logs } = options;
    requireSupported(scenario, installation.version);
    requireServers(scenario, installation);
    this.#folder = installation.image === undefined ? temporaryFolder() : warmTrialFolder();
    this.#logs = logs;
    this.#attempt = options.attempt ?? ((copy) => copy());
    this.#observesAllProducers = options.observesAllProducers === true;
    this.world = world;
    this.#scenario = scenario;
    this.evidence = new Evidence(world, installation);
    this.#installation = this.evidence.installation;
    this.real = installation.release;

    this.jvmStart = jvmStartOf(installation);
    const { cluster } = scenario;
    const servers = cluster.brokers === 0 ? "ZooKeeper" : "Kafka";
    this.notes = [`not checked on real ${servers}: some rules for single protocol steps`];
    this.config = brokerConfigOf(scenario);
    this.#clusterId = randomUuid(world.random.stream("real/cluster"));
    const ids = brokerIds(cluster);
    for (const id of ids) {
      this.#own.set(id, (cluster.brokerConfig[String(id)] ?? {}) as Partial<BrokerConfig>);
    }
    world.whenClosed(() => this.#close());
    this.#supervisor = new Supervisor(world);
    world.observers.on("BrokerStarting", ({ broker }, node) =>
      setSocketBuffers(world.node(node), this.#configOf(broker)),
    );
    attributeTruncationsToHighWatermark(world.observers, (id) => this.#configOf(id));
    this.#view = new ClusterView(world.observers);
    this.#deployments = new Deployments(scenario, this.#view, this.#installation, options.install);
    this.unjudged = this.#deployments.unjudged;
    this.#watched = new BrokerWatcher(world, this.#view, this.config, installation.version);
    this.#reportReassignments = watchReassignments(world, this.#view);
    this.derived = watchElections(world.observers, this.#view);
    this.#servers = serversOf(scenario);
    const random = world.random.stream("real/voters");
    this.#firstVoters = this.#servers
      .slice(cluster.zookeeper)
      .slice(0, hasDynamicVoters(scenario) ? cluster.voters : 0)
      .map((server) => ({ ...server, directoryId: randomUuid(random) }));
    this.ensemble = cluster.zookeeper > 0 ? this.#addEnsemble() : undefined;
    this.zooKeepers = this.ensemble?.servers ?? [];
    this.notes.push(...(this.ensemble?.notes ?? []));
    this.controllers = this.#servers.length > cluster.zookeeper ? this.#addControllers() : [];
    for (const node of this.controllers) node.isHeld = cluster.zookeeper > 0;
    this.addresses = addressesOf(scenario, world.nodes.length);
    this.brokers = ids.map((id, i) => {
      const rack = rackOf(scenario, i);
      const name = `b${id}`;
      return this.#addKafka(
        { id, name, rack, roles: "broker" },
        this.#withRules(
          id,
          this.#withReplicas(
            id,
            this.#watched.watcher(id, {
              findFolders: () => this.logDirectories(id),
              leaderStartOf: (replica) =>
                this.#checks?.rulesOf(id)?.followers?.leaderStartOf(replica),
            }),
          ),
        ),
      );
    });
    const parts = { world, scenario, view: this.#view, deployments: this.#deployments };
    this.rollout = scenario.rollout && new Rollout({ ...parts, plan: scenario.rollout });
  }

  onFeatures(listener: FeatureListener): void {
    this.#deployments.onChange(listener);
  }

  #versionOf(node: string): string {
    return this.#deployments.of(node).installation.version;
  }

  #transactionVersionOf(node: string): number {
    const key = "transaction.version";
    if (isBeforeKafka4(this.#versionOf(node))) return 0;
    return this.#deployments.changesOn(node)[key] ?? this.config[key];
  }

  #configOf(id: number, node = `b${id}`): BrokerConfig {
    const own = this.#own.get(id) ?? controllerConfig(this.#scenario);
    return { ...this.config, ...this.#deployments.changesOn(node), ...own };
  }

  connect(
    context: ProcessContext,
    broker: SimNode,
    handler: SocketHandler,
    listener: ExchangeListener & { lost(): void },
  ): VirtualSocket {
    const tap = new ApplicationTap(listener, this.#topicOf);
    const ended: SocketHandler["ended"] = (reason) => {
      listener.lost();
      handler.ended(reason);
    };
    const to = { node: broker.id, port: CLIENT_PORT };
    const socket = openTraffic(context, to, { ...handler, ended }, (message) => {
      for (const one of this.#checks?.ofGroups ?? [])
        one.requestedByApplication(message.type, message.bytes);
      tap.receive(message);
      onCommitAccepted(message, () =>
        this.world.observeStep({ kind: "CommitAccepted" }, context.node),
      );
    });
    const end = () => {
      listener.lost();
      socket.end();
    };
    const finish = () => {
      end();
      handler.finished?.();
    };
    return {
      write: (bytes) => socket.write(bytes),
      finish,
      end,
      transport: () => socket.transport?.(),
    };
  }

  attachChecks(report: (finding: Finding) => void, shadow: KafkaShadow): BackendChecks {
    this.#checks = new RealChecks({
      world: this.world,
      scenario: this.#scenario,
      view: this.#view,
      shadow,
      brokers: this.#watched,
      versionOf: (broker) => this.#versionOf(`b${broker}`),
      offsetsRetentionMinutes: this.config["offsets.retention.minutes"],
      configOf: (broker) => this.#configOf(broker),
      report,
    });
    return this.#checks;
  }

  /** The folder for a node's files. It is removed, or copied to `logs`, when the world closes. */
  folderOf(node: string): string {
    return join(this.#folder.path, node);
  }

  /** The paths of a broker's log directories. */
  logDirectories(broker: number): string[] {
    return this.#directories(broker).map((one) => join(this.#disk(`b${broker}`), one));
  }

  /** What a broker's last process reported about a partition such as `orders-0`. Null if it has no log. */
  replicaState(broker: number, partition: string): ReplicaState | null {
    return this.#replicas.get(broker)?.get(partition) ?? null;
  }

  /** Extends a broker's watcher to keep the reports for `replicaState`. */
  #withReplicas(id: number, watcher: Watcher): Watcher {
    const replicas = new Map<string, ReplicaState>();
    this.#replicas.set(id, replicas);
    return {
      ...watcher,
      started: (context) => {
        replicas.clear();
        watcher.started(context);
      },
      reported: (report) => {
        if (report.kind === "replica") replicas.set(`${report.topic}-${report.partition}`, report);
        else if (report.kind === "stopped") replicas.delete(report.name);
        watcher.reported(report);
      },
    };
  }

  /** Extends a broker's watcher to pass its reports, requests and responses to the checks. */
  #withRules(id: number, watcher: Watcher): Watcher {
    const rules = (): BrokerRules | undefined => this.#checks?.rulesOf(id);
    return {
      ...watcher,
      reported: (original) => {
        const report = this.#withTopicId(id, original);
        this.#checks?.markers.reported(id, report);
        rules()?.reporting(report);
        watcher.reported(report);
        rules()?.reported(report);
      },
      turnEnded: () => {
        watcher.turnEnded();
        rules()?.turnEnded();
      },
      heard: (message, peer) => {
        watcher.heard?.(message, peer);
        rules()?.followers?.heard(message, peer);
      },
      served: (message, request) => {
        rules()?.served(message, request);
        this.#checks?.offsets.served(message);
        this.#checks?.markers.served(id, message, request);
        const produce = this.#observesAllProducers
          ? produceExchangeOf(message, request, this.#topicOf)
          : null;
        if (produce !== null) watcher.responded?.(produce.request, produce.response);
      },
      requested: (request) => {
        rules()?.requested(request);
        for (const one of this.#checks?.ofGroups ?? []) one.requested(id, request);
        for (const one of this.#checks?.ofJoins ?? []) one.requested(id, request);
      },
      responded: (request, response) => {
        watcher.responded?.(request, response);
        rules()?.responded(request, response);
        for (const one of this.#checks?.ofGroups ?? []) one.responded(id, request, response);
        for (const one of this.#checks?.ofJoins ?? []) one.responded(id, request, response);
        const steps = [
          assignmentStepOf(request, response) ?? [],
          positionStepsOf(request, response),
        ];
        for (const step of steps.flat())
          this.world.observeStep(step, this.#view.brokers[id]?.node ?? -1);
      },
    };
  }

  /** Kafka 2.8 gives a log its topic id only after the replica has taken its role. */
  #withTopicId(broker: number, report: Report): Report {
    if (report.kind !== "replica" || !this.#versionOf(`b${broker}`).startsWith("2.")) return report;
    return {
      ...report,
      topicId: this.#view.partition(report.topic, report.partition).topicId ?? "",
    };
  }

  /** The value of `log.dirs`, which may change between incarnations. */
  #directories(id: number): readonly string[] {
    return logFoldersOf(this.#own.get(id)?.["log.dirs"] ?? this.config["log.dirs"]);
  }

  #disk(name: string): string {
    return join(this.folderOf(name), "disk");
  }

  reconfigure(broker: number, settings: { readonly [key: string]: unknown }): void {
    this.#own.set(broker, { ...this.#own.get(broker), ...(settings as Partial<BrokerConfig>) });
  }

  /** Called when the world has closed, which ends the JVMs. */
  #close(): void {
    // An index is a sparse 10 MB file that a copy would fill in, and Kafka can rebuild it.
    const filter = (path: string) => basename(path) !== INODES && !isIndex(path);
    const logs = this.#logs;
    if (logs !== null) this.#attempt(() => copyLogs(this.#folder.path, logs, filter));
    this.#folder.remove();
  }

  #committed(plane: Plane, registrations: readonly Registration[]): void {
    // A migrating broker registers with both planes.
    if ((this.#view.planes.inCharge ?? plane) !== plane) return;
    this.#watched.committed(registrations);
    this.#reportReassignments();
  }

  #addEnsemble(): RealEnsemble {
    return new RealEnsemble({
      world: this.world,
      scenario: this.#scenario,
      installation: this.#installation,
      view: this.#view.ensemble,
      hooks: {
        before: () => this.#watched.readAllLogs(),
        after: (txn, zxid) => this.#committed("zookeeper", registeredByEnsemble(txn, zxid)),
        loggedTwice: (server) => {
          const note = `zk${server} has logged a transaction twice`;
          if (!this.notes.includes(note)) this.notes.push(note);
        },
      },
      folderOf: (node) => this.folderOf(node),
      keepLine: (node, line) => this.#keepLine(node, line),
      addServer: (name, program) => this.#add({ name, group: "zookeeper", rack: null }, program),
    });
  }

  #keepLine(node: string, line: string): void {
    if (this.#logs === null) return;
    appendFileSync(
      join(this.folderOf(node), "log.txt"),
      `${formatTime(this.world.now, 6)} ${line}\n`,
    );
  }

  #addControllers(): SimNode[] {
    const voters = this.#servers.slice(this.#scenario.cluster.zookeeper).map(({ id, name }) => {
      const directory = this.#directories(id)[0] as string;
      return { id, name, log: join(this.#disk(name), directory, METADATA_LOG) };
    });
    const quorum = new QuorumWatcher(
      this.world,
      voters,
      {
        before: () => this.#watched.readAllLogs(),
        after: (batches) => this.#committed("kraft", registeredByQuorum(batches)),
        incarnationName: (incarnationId) => this.#watched.incarnationName(incarnationId),
      },
      this.#firstVoters,
    );
    return voters.map(({ id, name }) => {
      const watcher = withRolloutEvents(quorum.watcher(id), id, () => this.#versionOf(name));
      const served: Watcher["served"] = (message, request) => {
        watcher.served?.(message, request);
        this.rollout?.reasons.served(message, request);
      };
      return this.#addKafka({ id, name, rack: null, roles: "controller" }, { ...watcher, served });
    });
  }

  #addKafka(role: Role, watcher: Watcher): SimNode {
    const { id, name, rack, roles } = role;
    const { cluster, rollout } = this.#scenario;
    const deployed = () => this.#deployments.of(name);
    const isKRaft = (): boolean => roles === "controller" || deployed().mode === "kraft";
    const random = this.world.random.stream(`real/disk/${name}`);
    let firstVoters = this.#firstVoters;
    const format = () => {
      // In ZooKeeper mode, a broker formats its own disks.
      if (!isKRaft()) return;
      formatDisk(this.#disk(name), {
        nodeId: id,
        clusterId: this.rollout?.copies.clusterId ?? this.#clusterId,
        template: join(deployed().installation.formatted, roles),
        features: cluster.features,
        directories: this.#directories(id),
        random,
        firstVoters,
      });
      // By the time a disk is replaced, the voters may have changed.
      firstVoters = [];
    };
    const config = (): BrokerConfig => this.#configOf(id, name);
    const defaultMinIsr = () => config()["min.insync.replicas"];
    const rulesOn = (node: number): NodeRules[] =>
      this.#checks?.kraft.started(id, this.world.node(node), config(), this.logDirectories(id)) ??
      [];
    const own = isKRaft()
      ? watcher
      : withZooKeeper(watcher, { broker: id, view: this.#view, defaultMinIsr, isKRaft });
    return this.#add(
      { name, group: roles, rack },
      {
        installation: () => deployed().installation,
        main: ["kafka.Kafka"],
        prepare: format,
        properties: () => {
          const {
            mode,
            installation: { version },
          } = deployed();
          return serverProperties(
            this.#scenario,
            role,
            this.#servers,
            { ...this.#own.get(id), ...deployed().settings },
            version,
            mode,
          );
        },
        watcher:
          isKRaft() || rollout !== undefined
            ? withNodeRules(withClock(own), (node) => (isKRaft() ? rulesOn(node) : []))
            : own,
      },
    );
  }

  #add(
    place: Pick<SimNode, "name" | "group" | "rack">,
    {
      watcher: watched,
      ...program
    }: Pick<MachineSpec, "main" | "prepare" | "properties" | "watcher" | "installation" | "canRot">,
  ): SimNode {
    const { world } = this;
    const { name } = place;
    const folder = this.folderOf(name);
    const version = (): string => this.#versionOf(name);
    const headStart = headStartMs(this.#scenario.cluster.controllers ?? 0, this.config);
    const bootsAt = world.nodes.length === 0 ? 0 : headStart * MILLISECOND;
    let lastError = "";
    const machine = new RealMachine({
      world,
      folder,
      ...program,
      bootsAt,
      shuffles: this.#scenario.cluster.scheduler === "seeded",
      topicSettings: (configs) =>
        topicSettings(configs, version(), smallSegments(version(), this.config)) as typeof configs,
      transactionVersion: () => this.#transactionVersionOf(name),
      watcher: withFailures(
        () => node,
        () => this.#checks,
        withConfig(watched, name, program.properties),
        () => world.now,
      ),
      logged: (line) => {
        if (FIRST_LINE_OF_ERRORS.test(line) || FIRST_LINE_OF_EXCEPTIONS.test(line))
          lastError = line;
        this.#keepLine(name, line);
        this.#checks?.failures.logged(node, line);
        this.evidence.logged(name, line);
      },
      reported: (line) => this.#keepLine(name, `STATE ${line}`),
      exited: (code, why) => {
        this.#checks?.failures.exited(node, code, why);
        if (code === STOPPED) watched.stopped?.();
        if (code === 0 || code === STOPPED) return;
        const reason = why ?? (lastError === "" ? `it exited with code ${code}` : lastError);
        // Restarting would not help: the broker rejected a setting or cannot run at all.
        if (node.incarnation === 1 && world.now < bootsAt + BOOT) {
          throw new CannotRunKafka(`${name} exited during startup: ${reason}`);
        }
        if (why !== null) throw new TrialInconclusive(`${name} could not be simulated: ${why}`);
        const failedStarts = this.#supervisor.restart(node);
        const failure = { name, reason, failedStarts, duplicateLog: duplicateLogIn(reason) };
        const halted: QuorumNodeHalted = { kind: "QuorumNodeHalted", ...failure };
        world.observe(halted, node.id);
      },
    });
    const node: SimNode = world.addNode({
      ...place,
      disk: machine.disk,
      factory: (context) => {
        this.#deployments.starting(name);
        return machine.launch(context);
      },
    });
    return node;
  }
}
