/**
 * A KRaft broker's lifecycle: registration, then heartbeats until shutdown [BRK-1..13]. A broker
 * never fences itself; it learns its state from the metadata [KRA-30, BRK-12].
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import {
  Completion,
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  SECOND,
  type Timer,
} from "../../../../sim/index.ts";
import type { BrokerHeartbeatResponse } from "../../../protocol/quorum-messages.ts";
import type { BrokerHeartbeatStarted } from "../../duty-steps.ts";
import type { LogHome } from "../../log/log-identity.ts";
import type { KafkaObservation } from "../../observations.ts";
import type { ControlPlaneParts } from "../control-plane.ts";
import type { ControllerForwarder } from "./controller-forwarder.ts";

/** The heartbeat interval during startup. */
const EAGER_PERIOD = 10 * MILLISECOND;
const LONGEST_SHUTDOWN = 300 * SECOND;
const FIRST_SHUTDOWN_PERIOD = 50 * MILLISECOND;

export interface LifecycleParts extends ControlPlaneParts {
  readonly clusterId: string;
  readonly forwarder: ControllerForwarder;
  /** The last metadata offset that this broker has applied, or -1. */
  readonly appliedOffset: () => number;
  readonly offlineReplicas: () => readonly string[];
}

export class BrokerLifecycle {
  readonly #context: ProcessContext;
  readonly #parts: LifecycleParts;
  readonly #heartbeat: Timer;
  /** -1 before the registration [BRK-4]. */
  brokerEpoch = -1;
  /** True once its replicas have their roles, so it may be unfenced. */
  isReady = false;
  readonly #caughtUp = new Completion<void>();
  readonly #unfenced = new Completion<void>();
  readonly #mayStop = new Completion<void>();
  /** Failed log directories that no controller knows about yet. */
  readonly #unreported = new Set<LogHome>();
  #stops = false;
  #requestsToStop = 0;
  #isRequesting = false;

  constructor(parts: LifecycleParts) {
    this.#context = parts.context;
    this.#parts = parts;
    this.#heartbeat = parts.context.timer(() => this.#beat());
  }

  // --- registration -----------------------------------------------------------------------------------

  /**
   * Registration is rejected while a previous incarnation has a session. Returns false after a
   * minute, and the broker exits [BRK-5].
   */
  *register(isStopping: () => boolean): Flow<boolean> {
    const { config, brokerId, rack, clusterId, logs } = this.#parts;
    const { lastBrokerEpoch: previousBrokerEpoch } = logs;
    const patience = config["initial.broker.registration.timeout.ms"] * MILLISECOND;
    const giveUpAt = this.#context.now() + patience;
    const incarnationId = `${this.#context.name}-${this.#context.incarnation}`;
    const request = { brokerId, clusterId, incarnationId, rack, previousBrokerEpoch };
    while (!isStopping() && this.#context.now() < giveUpAt) {
      const responded = new Completion<number | null>();
      this.#parts.forwarder.send("BrokerRegistration", request, this.#limitMs, (response) =>
        responded.resolve(response?.errorCode === ErrorCode.NONE ? response.brokerEpoch : null),
      );
      const epoch = yield* responded.wait();
      if (epoch !== null) {
        this.#registered(epoch);
        return true;
      }
      yield* this.#context.sleep(this.#interval);
    }
    return false;
  }

  #registered(brokerEpoch: number): void {
    this.brokerEpoch = brokerEpoch;
    const { brokerId: broker } = this.#parts;
    const registered: KafkaObservation = { kind: "BrokerRegistered", broker, brokerEpoch };
    this.#context.observe(registered);
    this.#beat();
  }

  /** The time limit for all attempts of a request [QCT-20]. */
  get #limitMs(): number {
    return this.#parts.config["broker.heartbeat.interval.ms"];
  }

  /** The delay between requests, including after a rejection or timeout. */
  get #interval(): Micros {
    return this.#limitMs * MILLISECOND;
  }

  // --- heartbeats -------------------------------------------------------------------------------------

  /** Waits until the controller confirms that the broker has applied its registration. */
  *untilCaughtUp(): Flow<void> {
    yield* this.#caughtUp.wait();
  }

  *untilUnfenced(): Flow<void> {
    yield* this.#unfenced.wait();
  }

  /**
   * Reports the failure in an immediate heartbeat. Calls `giveUp` if no controller acknowledges it
   * in time, which also takes down the healthy disks (known weakness) [BRK-14].
   */
  directoryFailed(directory: LogHome, giveUp: () => void): void {
    this.#unreported.add(directory);
    this.#beatNow();
    const patience = this.#parts.config["log.dir.failure.timeout.ms"] * MILLISECOND;
    this.#context.after(patience, () => {
      if (this.#unreported.has(directory)) giveUp();
    });
  }

  #beatNow(): void {
    if (this.brokerEpoch >= 0 && !this.#isRequesting) this.#heartbeat.set(0);
  }

  /** Sends a heartbeat with the applied metadata offset [BRK-6]. */
  #beat(): void {
    if (this.#isRequesting) return;
    this.#isRequesting = true;
    const { brokerId, forwarder, appliedOffset, offlineReplicas } = this.#parts;
    const request = {
      brokerId,
      brokerEpoch: this.brokerEpoch,
      currentMetadataOffset: appliedOffset(),
      wantFence: !this.isReady,
      wantShutDown: this.#stops,
      offlineReplicas: offlineReplicas(),
    };
    this.#context.observeStep<BrokerHeartbeatStarted>({ kind: "BrokerHeartbeatStarted" });
    const reported = [...this.#unreported];
    forwarder.send("BrokerHeartbeat", request, this.#limitMs, (response) => {
      this.#isRequesting = false;
      if (response === null || response.errorCode !== ErrorCode.NONE) {
        // Even if another broker took over its id, it keeps retrying and never registers again
        // (known weakness) [BRK-7].
        const { heartbeatBackoff } = this.#parts.decisions.quorumController;
        this.#heartbeat.set(heartbeatBackoff(this.#interval));
        return;
      }
      for (const directory of reported) this.#unreported.delete(directory);
      this.#onResponse(response, request.wantShutDown);
    });
  }

  #onResponse(response: BrokerHeartbeatResponse, requestedShutdown: boolean): void {
    if (response.isCaughtUp) this.#caughtUp.resolve();
    if (!response.isFenced) this.#unfenced.resolve();
    if (response.shouldShutDown) this.#mayStop.resolve();
    else this.#heartbeat.set(this.#period(requestedShutdown));
  }

  #period(requestedShutdown: boolean): Micros {
    if (this.#stops && !requestedShutdown) return 0;
    // The second shutdown request follows the first quickly.
    if (this.#stops && this.#requestsToStop++ === 0) return FIRST_SHUTDOWN_PERIOD;
    if (!this.#unfenced.settled) return EAGER_PERIOD;
    return this.#interval;
  }

  // --- stop -------------------------------------------------------------------------------------------

  /** Waits up to five minutes until other brokers lead its partitions and know it [BRK-13]. */
  *leave(): Flow<void> {
    if (!this.#unfenced.settled) return;
    this.#stops = true;
    this.#context.after(LONGEST_SHUTDOWN, () => this.#mayStop.resolve());
    this.#beatNow();
    yield* this.#mayStop.wait();
  }

  /** Stops sending heartbeats and lets the session expire. */
  stop(): void {
    this.#heartbeat.cancel();
    this.#isRequesting = true;
  }
}
