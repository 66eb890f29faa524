/** A Kafka broker: assembles its parts, starts them in order, and shuts down gracefully [CTL-97]. */

import type { ProcessContext } from "../../../sim/index.ts";
import {
  Completion,
  DiskThreads,
  type Flow,
  type Process,
  type ProcessFactory,
  recoverFiles,
  startingFromDisk,
} from "../../../sim/index.ts";
import type { Replaced } from "../../decisions.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { KAFKA_SERVICE } from "../../protocol/service.ts";
import { BrokerSettings } from "../broker-settings.ts";
import type { BrokerConfig } from "../config.ts";
import type { Addresses } from "../contracts.ts";
import { GroupCoordinator } from "../coordinator/group-coordinator.ts";
import { TransactionCoordinator } from "../coordinator/transaction/transaction-coordinator.ts";
import type { KafkaDecisions } from "../decisions.ts";
import type { DutyStep } from "../duty-steps.ts";
import { LogManager } from "../log/log-manager.ts";
import {
  bytesWithoutRate,
  type RecoveredWithoutRate,
  startRecoveryReads,
} from "../log/recovery-reads.ts";
import { InterBrokerChannel } from "../network/broker-channel.ts";
import { setSocketBuffers } from "../network/socket-buffers.ts";
import type { KafkaObservation } from "../observations.ts";
import { kafkaDecisions } from "../releases.ts";
import { ReplicaManager } from "../replica/replica-manager.ts";
import { AutomaticCreation } from "./automatic-creation.ts";
import { ClientConnection } from "./client-connection.ts";
import type { ControlPlane, ControlPlaneParts } from "./control-plane.ts";
import { GroupApis } from "./group-apis.ts";
import { KafkaApis } from "./kafka-apis.ts";
import { KRaftControlPlane, type Quorum } from "./kraft/kraft-control-plane.ts";
import { MetadataCache } from "./metadata-cache.ts";
import { NetworkThread } from "./network-thread.ts";
import { ProducerIds } from "./producer-ids.ts";
import { rejectionOf } from "./rejection-steps.ts";
import { onHandlerThreads } from "./request-handlers.ts";
import { KnownTopicConfigs } from "./topic-configs.ts";
import { coordinatorRoles, TransactionApis } from "./transaction-apis.ts";
import { ZooKeeperControlPlane } from "./zookeeper-control-plane.ts";

export interface BrokerOptions {
  readonly id: number;
  readonly rack: string | null;
  readonly config: BrokerConfig;
  /** Node ids of the ensemble. */
  readonly zookeeperServers: readonly number[];
  /** Set in KRaft mode, which has no ensemble. */
  readonly quorum?: Quorum;
  readonly addresses: Addresses;
  /** The decisions that a variant replaces. */
  readonly replaced: Replaced<KafkaDecisions>;
  /** Called instead of exiting the process, if the process has something else to stop. */
  readonly stopped?: () => void;
}

/** Creates the process that runs on a broker's node. */
export function kafkaBroker(options: BrokerOptions): ProcessFactory {
  return startingFromDisk((context) => new Broker(context, options));
}

class Broker implements Process {
  readonly #context: ProcessContext;
  /** The context of the logs, the replicas and the coordinators. */
  readonly #storage: DiskThreads;
  readonly #options: BrokerOptions;
  readonly #control: ControlPlane;
  readonly #dataPlane: ReplicaManager;
  readonly #groups: GroupCoordinator;
  readonly #transactions: TransactionCoordinator;
  readonly #apis: KafkaApis;
  #isRecovering = false;
  #stopping = false;
  /** True once requests are no longer processed. */
  #stopped = false;

  constructor(context: ProcessContext, options: BrokerOptions) {
    this.#context = context;
    const storage = new DiskThreads(context);
    this.#storage = storage;
    this.#options = options;
    const { id } = options;
    const settings = new BrokerSettings(id, options.config);
    const { config } = settings;
    this.#step({ kind: "BrokerConfigured", broker: id, config });
    setSocketBuffers(context.machine, config);
    const decisions = kafkaDecisions(config, options.replaced);
    const metadata = new MetadataCache((cache) =>
      this.#step({ kind: "MetadataCached", broker: id, cache }),
    );
    const topicConfigs = new KnownTopicConfigs(config, (topic, used) =>
      this.#step({ kind: "TopicSettingsUsed", broker: id, topic, config: used }),
    );
    const logs = LogManager.open(storage, id, config, topicConfigs, decisions.log);
    const directories = config["log.dirs"].split(",");
    this.#observe({ kind: "BrokerStarting", broker: id, clean: logs.clean, directories });
    const channelsOf = (owner: ProcessContext) => (broker: number) =>
      new InterBrokerChannel(owner, options.addresses, broker, `broker-${id}`);
    const shared = {
      context: storage,
      brokerId: id,
      config,
      metadata,
      channelTo: channelsOf(storage),
    };
    const control = this.#controlPlane({
      ...shared,
      context,
      storage,
      channelTo: channelsOf(context),
      recoverLogs: () => this.#recover(logs),
      decisions,
      rack: options.rack,
      settings,
      logs,
      topicConfigs,
    });
    this.#control = control;
    const { isrChanger } = control;
    const brokerEpoch = () => control.brokerEpoch;
    const replicas = new ReplicaManager({
      ...shared,
      decisions: decisions.replica,
      logs,
      topicConfigs,
      isrChanger,
      brokerEpoch,
    });
    this.#dataPlane = replicas;
    this.#groups = new GroupCoordinator({ ...shared, decisions: decisions.groups, replicas });
    const producerIds = new ProducerIds(context, id, brokerEpoch, control.controller);
    const nextProducerId = () => producerIds.next();
    this.#transactions = new TransactionCoordinator({
      ...shared,
      decisions: decisions.transactions,
      replicas,
      nextProducerId,
    });
    replicas.roles = coordinatorRoles([this.#groups, this.#transactions]);
    this.#apis = this.#apisOver(metadata, decisions, producerIds);
    this.#start(logs);
  }

  #start(logs: LogManager): void {
    const control = this.#control;
    const dataPlaneFailed = logs.onDirectoryFailed;
    logs.onDirectoryFailed = (home) => {
      dataPlaneFailed(home);
      if (!logs.offline) control.directoryFailed(home);
    };
    // With ZooKeeper, a recovery that is due waits only for the connection.
    this.#isRecovering = this.#options.quorum === undefined && !logs.clean;
    // With KRaft this waits for the metadata, which tells the stray logs from the others.
    if (this.#options.quorum === undefined && !logs.loadDuplicates(() => false)) return;
    this.#context.spawn(
      "broker start",
      control.start(() => this.#serve()),
    );
  }

  /** `LogManager.open` has done the work, and this takes the time. */
  *#recover(logs: LogManager): Flow<void> {
    this.#isRecovering = true;
    if (!logs.clean) {
      const free = { broker: this.#options.id, bytes: bytesWithoutRate(logs.directories) };
      if (free.bytes > 0)
        this.#context.observeStep<RecoveredWithoutRate>({ kind: "RecoveredWithoutRate", ...free });
      const threads = this.#options.config["num.recovery.threads.per.data.dir"];
      const reads = startRecoveryReads(this.#context, logs.directories, threads);
      yield* recoverFiles(this.#context, reads).wait();
    }
    yield* logs.awaitLoading();
    this.#isRecovering = false;
  }

  /** Builds the request handlers and connects them to the control plane. */
  #apisOver(
    metadata: MetadataCache,
    decisions: KafkaDecisions,
    producerIds: ProducerIds,
  ): KafkaApis {
    const context = this.#context;
    const { config } = this.#options;
    const control = this.#control;
    const replicas = this.#dataPlane;
    const { topics } = control;
    const groups = new GroupApis({
      context,
      config,
      metadata,
      topicCreator: topics,
      coordinator: this.#groups,
    });
    const transactions = new TransactionApis({
      context,
      config,
      decisions: decisions.transactions,
      metadata,
      topicCreator: topics,
      replicas,
      coordinator: this.#transactions,
      groups: this.#groups,
    });
    control.drive({
      replicas,
      shutDown: () => this.shutdown(),
      metadataUpdated: (update) => {
        groups.metadataUpdated(update);
        transactions.metadataUpdated();
      },
    });
    return new KafkaApis({
      context,
      config,
      dataPlane: replicas,
      metadata,
      control,
      producerIds,
      automaticCreation: new AutomaticCreation(context, topics),
      groups,
      transactions,
    });
  }

  #controlPlane(parts: ControlPlaneParts): ControlPlane {
    const { quorum, zookeeperServers } = this.#options;
    if (quorum !== undefined) return new KRaftControlPlane(parts, quorum);
    return new ZooKeeperControlPlane(parts, zookeeperServers);
  }

  #observe(fact: KafkaObservation): void {
    this.#context.observe(fact);
  }

  #step(step: DutyStep): void {
    this.#context.observeStep(step);
  }

  #serve(): void {
    const report = (frame: RequestFrame, isDone: boolean): void =>
      this.#step({ kind: "RequestHandled", frame, isDone });
    const hasRuntime = this.#options.config["feature.coordinatorRuntime"];
    const handle = onHandlerThreads(this.#storage, hasRuntime, (frame, from) => {
      if (this.#stopped) return;
      report(frame, false);
      this.#apis.handle(frame, from);
    });
    const disconnected = ({ api, body, clientId }: RequestFrame): void => {
      if (api === "Produce")
        this.#step({ kind: "ProducerDisconnected", producer: clientId ?? "", requests: [body] });
    };
    const threads: NetworkThread[] = [];
    let accepted = 0;
    const nextThread = (): NetworkThread =>
      (threads[accepted++ % this.#options.config["num.network.threads"]] ??= new NetworkThread(
        this.#context,
      ));
    this.#context.listen(
      KAFKA_SERVICE,
      (connection) =>
        new ClientConnection(
          connection,
          nextThread(),
          handle,
          (frame, response) => {
            report(frame, true);
            const rejection = response && rejectionOf(frame, response, connection.peerNode);
            if (rejection !== null) this.#context.observeStep(rejection);
          },
          disconnected,
        ),
    );
  }

  /** SIGTERM: controlled shutdown, then a clean stop of logs and registration [CTL-97]. */
  shutdown(): void {
    if (this.#stopping) return;
    this.#stopping = true;
    if (this.#isRecovering) {
      // Kafka cannot shut down while it is starting, so the next start is unclean too.
      this.#context.exit();
      return;
    }
    this.#control.stopping();
    this.#dataPlane.prepareShutdown();
    this.#context.spawn("broker stop", this.#stop());
  }

  *#stop(): Flow<void> {
    const { config, replaced } = this.#options;
    const { handsOver } = kafkaDecisions(config, replaced).replica;
    if (handsOver(config["controlled.shutdown.enable"])) yield* this.#control.leave();
    yield* this.#storage.untilUnblocked();
    this.#stopped = true;
    this.#step({ kind: "BrokerClosing", broker: this.#options.id });
    this.#control.stopServing();
    this.#closeSockets();
    this.#groups.shutdown();
    this.#transactions.shutdown();
    const flushed = new Completion<void>();
    this.#dataPlane.shutdown(() => flushed.resolve());
    yield* flushed.wait();
    yield* this.#control.close(() => this.#exit());
    this.#exit();
  }

  #closeSockets(): void {
    this.#context.unlisten(KAFKA_SERVICE);
    for (const end of [...this.#context.endpoints])
      if (end.service.name === KAFKA_SERVICE.name) end.close();
  }

  #exit(): void {
    const { id: broker, stopped } = this.#options;
    this.#observe({ kind: "BrokerStopped", broker });
    if (stopped === undefined) this.#context.exit();
    else stopped();
  }
}
