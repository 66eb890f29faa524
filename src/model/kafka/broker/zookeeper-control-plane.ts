/**
 * A broker's control plane in ZooKeeper mode: its session, its registration, its controller and
 * change notifications [MOD-1], [ZK-6], [ZK-7], [CTL-95..97].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import {
  awaitStartupSyncs,
  Completion,
  type Flow,
  MILLISECOND,
  type ProcessContext,
} from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { ZkCode } from "../../zookeeper/txn.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { IsrChanger } from "../contracts.ts";
import { Controller } from "../controller/controller.ts";
import type { KafkaObservation } from "../observations.ts";
import { nextRestart, type Restart } from "../restart-pauses.ts";
import { ZooKeeperAccess } from "../zookeeper/access.ts";
import { ZooKeeperFailure } from "../zookeeper/failures.ts";
import { CLUSTER_ID, LOG_DIR_EVENT_PREFIX, LOG_DIR_EVENTS } from "../zookeeper/paths.ts";
import { ClusterStore, createPersistent, expectCode } from "../zookeeper/store.ts";
import { decodeClusterId, encodeClusterId, encodeLogDirEvent } from "../zookeeper/znodes.ts";
import { AdminApis } from "./admin-apis.ts";
import { AlterPartitionManager } from "./alter-partition-manager.ts";
import type { ClientConnection } from "./client-connection.ts";
import type {
  ControlPlane,
  ControlPlaneApi,
  ControlPlaneParts,
  DrivenParts,
} from "./control-plane.ts";
import { ControllerChannel } from "./controller-channel.ts";
import { DirectIsrWriter } from "./direct-isr-writer.ts";
import { MetadataWaiters } from "./metadata-waiters.ts";
import { Registration } from "./registration.ts";
import type { ClusterIdMismatch } from "./rejection-steps.ts";
import { ConfigChangeListener } from "./topic-configs.ts";
import { TopicCreator } from "./topic-creation.ts";
import { ZooKeeperApis } from "./zookeeper-apis.ts";

export class ZooKeeperControlPlane implements ControlPlane {
  readonly #context: ProcessContext;
  readonly #parts: ControlPlaneParts;
  readonly #access: ZooKeeperAccess;
  readonly #store: ClusterStore;
  readonly #registration: Registration;
  readonly #configChanges: ConfigChangeListener;
  readonly #waiters: MetadataWaiters;
  readonly #controller: Controller;
  readonly #apis: ZooKeeperApis;
  readonly controller: ControllerChannel;
  readonly isrChanger: IsrChanger;
  readonly topics: TopicCreator;
  #driven: DrivenParts | null = null;
  /** Read from ZooKeeper during startup; empty until then. */
  #clusterId = "";
  #stopping = false;

  /** `servers` are the node ids of the ensemble. */
  constructor(parts: ControlPlaneParts, servers: readonly number[]) {
    const { context, brokerId: id, config, settings, metadata, topicConfigs, channelTo } = parts;
    const { controller: decisions, replica } = parts.decisions;
    this.#context = context;
    this.#parts = parts;
    this.#access = this.#accessTo(servers);
    const store = new ClusterStore(this.#access, decisions);
    this.#store = store;
    this.#registration = new Registration(context, store, id, parts.rack, decisions);
    const brokerEpoch = () => this.brokerEpoch;
    const timeoutMs = config["controller.socket.timeout.ms"];
    this.controller = new ControllerChannel(context, metadata, channelTo, timeoutMs);
    this.#controller = new Controller({
      context,
      brokerId: id,
      config,
      decisions,
      store,
      channelTo,
      registerAgain: () => this.#registerAgain(),
    });
    this.#configChanges = new ConfigChangeListener(
      context,
      store,
      topicConfigs,
      settings,
      (topic) => this.#topicConfigured(topic),
    );
    this.isrChanger = decisions.asksControllerForIsr()
      ? new AlterPartitionManager(context, id, brokerEpoch, this.controller, replica)
      : new DirectIsrWriter(context, store, id, () => this.#apis.controllerEpoch, decisions);
    const waiters = new MetadataWaiters(context);
    this.#waiters = waiters;
    const controller = this.#controller;
    const topicCreator = new TopicCreator({
      context,
      store,
      config,
      metadata,
      waiters,
      isQueuedForDeletion: (topic) => controller.isQueuedForDeletion(topic),
    });
    this.topics = topicCreator;
    this.#apis = new ZooKeeperApis({
      context,
      brokerId: id,
      decisions,
      metadata,
      logs: parts.logs,
      topicConfigs,
      configChanges: this.#configChanges,
      controller,
      topicCreator,
      brokerEpoch,
      driven: () => this.#driven as DrivenParts,
      admin: new AdminApis({
        context,
        config,
        settings,
        store,
        metadata,
        waiters,
        controller,
        topicCreator,
        clusterId: () => this.#clusterId,
      }),
    });
  }

  #accessTo(servers: readonly number[]): ZooKeeperAccess {
    const { context, config } = this.#parts;
    return new ZooKeeperAccess({
      context,
      servers,
      sessionTimeoutMs: config["zookeeper.session.timeout.ms"],
      maxInFlight: config["zookeeper.max.in.flight.requests"],
      listener: {
        beforeNewSession: () => this.#sessionExpired(),
        afterNewSession: () => this.#sessionRenewed(),
      },
    });
  }

  /** A topic's config changed, which may allow the controller to hold an unclean election. */
  #topicConfigured(topic: string): void {
    const { brokerId: broker, topicConfigs } = this.#parts;
    const applied = topicConfigs.get(topic);
    const uncleanLeaderElection = applied["unclean.leader.election.enable"];
    this.#observe({
      kind: "TopicConfigApplied",
      broker,
      topic,
      minInsyncReplicas: applied["min.insync.replicas"],
      uncleanLeaderElection,
    });
    if (uncleanLeaderElection) this.#controller.uncleanElectionEnabled(topic);
  }

  get brokerEpoch(): number {
    return this.#registration.brokerEpoch;
  }

  drive(parts: DrivenParts): void {
    this.#driven = {
      ...parts,
      metadataUpdated: (update) => {
        this.#waiters.metadataUpdated();
        parts.metadataUpdated(update);
      },
    };
  }

  handle(frame: RequestFrame<ControlPlaneApi>, connection: ClientConnection): void {
    this.#apis.handle(frame, connection);
  }

  #observe(fact: KafkaObservation): void {
    this.#context.observe(fact);
  }

  // --- start ------------------------------------------------------------------------------------

  /**
   * Loads the logs, registers and then serves requests [REP-103]. A real broker that fails to
   * register exits and its supervisor restarts it with a growing backoff, so the model retries.
   */
  *start(serve: () => void): Flow<void> {
    const { logs } = this.#parts;
    this.#context.spawn("connection timeout", this.#exitUnlessConnected());
    // Kafka recovers its logs only once it is connected.
    if (!logs.clean && logs.logs.length > 0) yield* this.#access.awaitConnection();
    yield* this.#parts.recoverLogs();
    let restart: Restart | undefined;
    while (!this.#stopping) {
      try {
        yield* this.#store.createPersistentPaths();
        if (!(yield* this.#sameCluster())) {
          this.#context.observeStep<ClusterIdMismatch>({ kind: "ClusterIdMismatch" });
          this.#context.exit();
          return;
        }
        yield* this.#configChanges.start(new Set(logs.logs.map(({ topic }) => topic)));
        // False while a previous incarnation's registration has not expired [ZK-11].
        if (yield* this.#registration.register()) break;
        // A broker that cannot register shuts down in order, which syncs its logs.
        yield* logs.closeLogs();
      } catch (error) {
        if (!(error instanceof ZooKeeperFailure)) throw error;
      }
      restart = nextRestart(this.#context.now(), restart);
      yield* this.#context.sleep(restart.at - this.#context.now());
    }
    if (this.#stopping) return;
    serve();
    this.#controller.start();
  }

  /** Ends the process unless it gets its first session in time. Later ones are awaited without a limit. */
  *#exitUnlessConnected(): Flow<void> {
    const { context, config, logs } = this.#parts;
    const timeout = context.timer(() => {
      if (this.#stopping) return;
      logs.keepCleanMarkers();
      const reason = "it could not connect to ZooKeeper within zookeeper.connection.timeout.ms";
      this.#observe({ kind: "QuorumNodeHalted", name: context.name, reason });
      context.exit();
    });
    timeout.set(config["zookeeper.connection.timeout.ms"] * MILLISECOND);
    yield* this.#access.whenConnected();
    timeout.cancel();
  }

  /** Compares ZooKeeper's cluster id with the one this disk belongs to [ZK-7]. */
  *#sameCluster(): Flow<boolean> {
    const proposed = `cluster-${this.#context.random.bits() >>> 0}`;
    const created = yield* this.#access.request(
      createPersistent(CLUSTER_ID, encodeClusterId(proposed)),
    );
    expectCode(created.code, "cluster id", ZkCode.NODEEXISTS);
    const node = yield* this.#store.read(CLUSTER_ID);
    if (node === null) throw new ZooKeeperFailure(ZkCode.NONODE, "cluster id");
    const clusterId = decodeClusterId(node.data);
    this.#clusterId = clusterId;
    yield* this.#parts.storage.untilUnblocked();
    yield* awaitStartupSyncs(this.#context, SYNCS_PER_CHECKPOINT);
    const properties = this.#context.disk.cell<{ readonly clusterId: string }>("meta.properties");
    const known = properties.read();
    if (known === null) this.#parts.logs.write(() => properties.write({ clusterId }));
    return known === null || known.clusterId === clusterId;
  }

  directoryFailed(): void {
    this.#context.spawn("log directory event", this.#reportLogDir());
  }

  /** Notifies the controller that a log directory has failed [ZK-41]. */
  *#reportLogDir(): Flow<void> {
    yield* this.#access.request({
      op: "create",
      path: `${LOG_DIR_EVENTS}/${LOG_DIR_EVENT_PREFIX}`,
      data: encodeLogDirEvent(this.#parts.brokerId),
      mode: "persistentSequential",
    });
  }

  // --- sessions ---------------------------------------------------------------------------------

  *#sessionExpired(): Flow<void> {
    this.#observe({ kind: "BrokerSessionExpired", broker: this.#parts.brokerId });
    yield* this.#controller.expire();
  }

  #sessionRenewed(): void {
    this.#controller.sessionRenewed();
    this.#configChanges.refresh();
  }

  /** Runs as a controller event. Gives up if another session holds the registration. */
  *#registerAgain(): Flow<void> {
    if (!(yield* this.#registration.register())) {
      this.#observe({ kind: "BrokerNotRegistered", broker: this.#parts.brokerId });
      throw new ZooKeeperFailure(ZkCode.NODEEXISTS, "register again");
    }
  }

  // --- stop -------------------------------------------------------------------------------------

  stopping(): void {
    this.#stopping = true;
  }

  /** Requests controlled shutdown until the broker leads nothing or runs out of retries [CTL-95]. */
  *leave(): Flow<void> {
    const { config, brokerId } = this.#parts;
    if (this.brokerEpoch === -1) return;
    let attempts = config["controlled.shutdown.max.retries"];
    for (;;) {
      const responded = new Completion<boolean>();
      const request = { brokerId, brokerEpoch: this.brokerEpoch };
      this.controller.send("ControlledShutdown", request, (response) => {
        const { errorCode, remainingPartitions } = response ?? FAILED_SHUTDOWN;
        responded.resolve(errorCode === ErrorCode.NONE && remainingPartitions.length === 0);
      });
      if (yield* responded.wait()) return;
      attempts--;
      if (attempts <= 0) return;
      yield* this.#context.sleep(config["controlled.shutdown.retry.backoff.ms"] * MILLISECOND);
    }
  }

  /** The session and the controller outlast the logs. */
  stopServing(): void {}

  /** If ZooKeeper is unreachable, the session is left to expire. */
  *close(ended: () => void): Flow<void> {
    const patience = this.#parts.config["zookeeper.session.timeout.ms"] * MILLISECOND;
    this.#context.after(patience, ended);
    yield* this.#controller.stop();
    yield* this.#access.close();
  }
}

const FAILED_SHUTDOWN = { errorCode: ErrorCode.NETWORK_EXCEPTION, remainingPartitions: [] };
