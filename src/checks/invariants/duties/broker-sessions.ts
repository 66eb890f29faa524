/** The two sides of a KRaft broker's session: the broker keeps it alive, and the controller ends it. */

import type { BrokerConfig } from "../../../model/kafka/config.ts";
import type { MetadataRecord } from "../../../model/protocol/metadata-records.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const BROKER_SESSION_DUTIES = {
  guarantees: {
    BrokersKeepHeartbeating: stepRule(
      "A registered KRaft broker starts its next heartbeat within three heartbeat intervals, whatever became of the last one.",
      "KIP-631, [BRK-6], [BRK-7]",
      UNHINDERED,
    ),
    SilentBrokersFenced: stepRule(
      "The active KRaft controller decides to fence a broker that has sent it no heartbeat for the session timeout.",
      "KIP-631, [BRK-10], [BRK-11]",
      `${UNHINDERED}, it has had a heartbeat from some broker, and none of its periodic tasks has failed`,
    ),
  },
  watch(context) {
    watchHeartbeats(context);
    new Sessions(context);
  },
} satisfies Invariants;

/** How often a broker looks for the controller while it has a request for it. */
const LOOKUP_PERIOD = 100 * MILLISECOND;

function watchHeartbeats(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<null>(context, "BrokersKeepHeartbeating");
  const brokers = trackBrokers(context, deadlines, (broker) => broker);
  const begin = (_: unknown, node: number, since: Micros): void => {
    const state = brokers.get(node);
    if (state === undefined) return;
    // Connecting, waiting for the response and backing off can take one interval each.
    const within = 3 * state.config["broker.heartbeat.interval.ms"] * MILLISECOND + LOOKUP_PERIOD;
    const omission = () => `broker ${state.broker} has not started a heartbeat`;
    deadlines.begin(node, null, { since, within, omission });
  };
  observers.onStep("BrokerHeartbeatStarted", begin);
  observers.on("BrokerRegistered", (registered, node, at) => {
    if (context.facts.features.kraft === true) begin(registered, node, at);
  });
}

interface Controller {
  readonly id: number;
  readonly within: Micros;
  /** The brokers that are not fenced by its own decisions. Null while it has no duties. */
  unfenced: Set<number> | null;
}

/** Since Kafka 4.0, sessions are checked eight times in each timeout. */
function fencingTime(config: BrokerConfig): Micros {
  return (9 * config["broker.session.timeout.ms"] * MILLISECOND) / 8;
}

class Sessions {
  readonly #deadlines: Deadlines<number>;
  readonly #controllers = new Map<number, Controller>();

  constructor(context: CheckContext) {
    const { observers } = context;
    this.#deadlines = new Deadlines(context, "SilentBrokersFenced");
    observers.onStep("ControllerConfigured", ({ controller: id, config }, node) => {
      this.#controllers.set(node, { id, within: fencingTime(config), unfenced: null });
    });
    observers.onStep("SessionsTracked", ({ controller: id, config, isTracking }, node, at) => {
      // A real controller's decision shows only when it is appended.
      const linger = config["controller.quorum.append.linger.ms"] * MILLISECOND;
      this.#controllers.set(node, { id, within: fencingTime(config) + linger, unfenced: null });
      this.#restart(node, isTracking ? new Set() : null, at);
    });
    observers.onStep("ControllerActivated", ({ unfenced }, node, at) => {
      this.#restart(node, new Set(unfenced), at);
    });
    observers.on("ControllerResigned", (_, node, at) => this.#restart(node, null, at));
    observers.onStep("ControllerTaskFailed", (_, node, at) => this.#restart(node, null, at));
    observers.onStep("HeartbeatAccepted", ({ broker }, node, at) => {
      // Before 4.0, a new controller checks no session until it has had a heartbeat [BRK-11].
      for (const id of this.#controllers.get(node)?.unfenced ?? []) {
        if (id === broker || !this.#deadlines.has(node, id)) this.#renew(node, id, at);
      }
    });
    const heard = ({ broker }: { readonly broker: number }, node: number, at: Micros): void => {
      if (this.#deadlines.has(node, broker)) this.#renew(node, broker, at);
    };
    observers.onStep("BrokerHeard", heard);
    // A heartbeat that has waited too long in the queue still counts [QCT-6].
    observers.on("HeartbeatExpired", heard);
    observers.onStep("MetadataDecided", ({ records }, node, at) => {
      for (const record of records) this.#decided(node, record, at);
    });
  }

  #restart(node: number, unfenced: Set<number> | null, at: Micros): void {
    const controller = this.#controllers.get(node);
    if (controller !== undefined) controller.unfenced = unfenced;
    this.#deadlines.endAll(node, at);
  }

  #decided(node: number, record: MetadataRecord, at: Micros): void {
    const { type } = record;
    if (
      type !== "RegisterBroker" &&
      type !== "BrokerRegistrationChange" &&
      type !== "UnregisterBroker"
    )
      return;
    const unfenced = this.#controllers.get(node)?.unfenced;
    const isFenced = type === "UnregisterBroker" || record.fenced;
    if (unfenced == null || isFenced === undefined) return;
    if (isFenced) {
      unfenced.delete(record.brokerId);
      this.#deadlines.end(node, record.brokerId, at);
    } else {
      unfenced.add(record.brokerId);
      this.#renew(node, record.brokerId, at);
    }
  }

  #renew(node: number, broker: number, since: Micros): void {
    const { id, within } = this.#controllers.get(node) as Controller;
    const omission = () =>
      `${controllerName(id)} has not fenced broker ${broker}, which has been silent`;
    this.#deadlines.begin(node, broker, { since, within, omission });
  }
}
