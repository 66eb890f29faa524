/** Observes why a step makes no progress: a server that exits, or one that the migration still waits for. */
import { ErrorCode, errorName } from "../../../src/protocol/errors.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { brokerIds } from "../../../src/scenario/cluster/broker-ids.ts";
import { PROTOCOL_VERSION } from "../../../src/scenario/rollout/files.ts";
import { serversIn } from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import type { World } from "../../../src/sim/index.ts";
import { senderOf } from "../decode/controller-requests.ts";
import type { Message } from "../network/broker-traffic.ts";
import type { Deployments } from "../nodes/deployments.ts";
import { MIGRATION_PROTOCOL } from "../runbook/guide.ts";

/** The error code follows the length, the correlation ID, empty tagged fields and the throttle time. */
const ERROR_CODE_AT = 13;

export class StuckReasons {
  readonly #world: World;
  readonly #scenario: Scenario;
  readonly #deployments: Deployments;
  /** By broker: the error code in the active controller's last response to its registration. */
  readonly #registrations = new Map<number, number>();
  /** By server: why it last exited by itself. */
  readonly #exits = new Map<string, string>();

  constructor(world: World, scenario: Scenario, deployments: Deployments) {
    this.#world = world;
    this.#scenario = scenario;
    this.#deployments = deployments;
    world.observers.on(
      "QuorumNodeHalted",
      ({ name, reason }) => void this.#exits.set(name, reason),
    );
  }

  /** Takes the traffic of a controller. */
  served(message: Message, request: Message | undefined): void {
    if (message.type !== "BrokerRegistration.response" || request === undefined) return;
    const errorCode = new Reader(message.bytes, ERROR_CODE_AT).int16();
    if (errorCode !== ErrorCode.NOT_CONTROLLER)
      this.#registrations.set(senderOf(request), errorCode);
  }

  /** `detail` is that of the step's obstacle. */
  of(detail: string | undefined): string[] {
    const exits = [...this.#exits]
      .filter(([name]) => this.#world.nodeNamed(name)?.running === false)
      .map(([name, reason]) => `${name} last exited with: ${reason}`);
    return [
      ...exits,
      ...this.#rejections(),
      ...(detail === "copy" ? this.#awaitedByCopy() : []),
      ...(detail === "finalized" ? this.#awaitedByFinalization() : []),
    ];
  }

  /** The edit that would get migrating brokers registered, or null if their version is not the obstacle. */
  get protocolEdit(): string | null {
    const isRejected = [...this.#registrations].some(
      ([id, code]) =>
        code === ErrorCode.UNSUPPORTED_VERSION &&
        this.#deployments.of(`b${id}`).mode === "migration",
    );
    if (!isRejected) return null;
    return `the brokers' ${PROTOCOL_VERSION} must match the controllers' metadata.version, which is ${MIGRATION_PROTOCOL} by default. Change it in a roll of its own`;
  }

  #rejections(): string[] {
    const codes = new Set(this.#registrations.values());
    codes.delete(ErrorCode.NONE);
    return [...codes].map((code) => {
      const names = brokerIds(this.#scenario.cluster)
        .filter((id) => this.#registrations.get(id) === code)
        .map((id) => `b${id}`);
      return `the controller rejects the registration of ${names.join(", ")} with ${errorName(code)}`;
    });
  }

  #awaitedByCopy(): string[] {
    if (this.#world.nodesOf("controller").every(({ isHeld }) => isHeld))
      return ["no step has started the controllers"];
    const names = this.#inMode("brokers", "zookeeper");
    return names === "" ? [] : [`no step has rolled ${names} to migration mode`];
  }

  #awaitedByFinalization(): string[] {
    const names = this.#inMode("controllers", "migration");
    return names === "" ? [] : [`no step has rolled ${names} to KRaft mode`];
  }

  #inMode(group: string, mode: string): string {
    return serversIn(group, this.#scenario)
      .filter((name) => this.#deployments.of(name).mode === mode)
      .join(", ");
  }
}
