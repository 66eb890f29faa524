/** The faults that leave a broker its session, and last until the clients' recovery has been checked. */
import type { Fault } from "../../faults/plan.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { stallTime } from "../../scenario/steps/steps.ts";
import type { BrokerSteps } from "./broker-steps.ts";
import type { FetchSteps } from "./fetch-steps.ts";
import type { Script } from "./message-gate.ts";
import type { Stage } from "./stage.ts";

const UNTIL_ENDED = { at: 0, duration: null };

export class LastingSteps {
  readonly #stage: Stage;
  readonly #brokers: BrokerSteps;
  readonly #fetches: FetchSteps;
  /** By what it does to its broker, such as "b1 is cut off": the function that ends the fault. */
  readonly #inForce = new Map<string, () => void>();

  constructor(stage: Stage, brokers: BrokerSteps, fetches: FetchSteps) {
    this.#stage = stage;
    this.#brokers = brokers;
    this.#fetches = fetches;
  }

  /** One clause for each fault that is in force. */
  get conditions(): string[] {
    return [...this.#inForce.keys()];
  }

  /** The broker still reaches the clients and the controller. */
  *cutOff(broker: number): Script<boolean> {
    const target = brokerName(broker);
    const peers = this.#stage.replicas.filter((id) => id !== broker).map(brokerName);
    if (peers.length === 0 || !this.#isServing(broker)) return false;
    return yield* this.#inject(`${target} is cut off from the other replicas`, {
      kind: "partition",
      ...UNTIL_ENDED,
      target,
      peers: peers.join(", "),
      shape: "cut",
      direction: "both",
    });
  }

  *hangDisk(broker: number): Script<boolean> {
    const target = brokerName(broker);
    if (!this.#isServing(broker)) return false;
    // The other steps then do not wait for it to apply their metadata.
    this.#brokers.delayMetadata(broker);
    const fault: Fault = { kind: "disk-hang", ...UNTIL_ENDED, target };
    return yield* this.#inject(`the disk of ${target} hangs`, fault);
  }

  endAll(): void {
    for (const end of this.#inForce.values()) end();
    this.#inForce.clear();
  }

  #isServing(broker: number): boolean {
    return this.#brokers.isUp(broker) && this.#stage.hasSession(broker);
  }

  /** Waits until the leaders have looked for followers that lag. Those that can fetch keep up meanwhile. */
  *#inject(condition: string, fault: Fault): Script<boolean> {
    const { parts, config } = this.#stage;
    if (this.#inForce.has(condition)) return false;
    this.#inForce.set(condition, parts.injector.applyUnrecorded(fault));
    yield* this.#fetches.fetchFreely(stallTime(config));
    return true;
  }
}
