/**
 * Generates one to three timed faults, each on one node. Independent faults rarely do harm, so the first one
 * usually makes writes wait, and each later one starts near a timeout or the end of the previous one.
 */
import fc from "fast-check";
import type { Damage } from "../../entries/testing.ts";
import { resolveProducerConfig } from "../../src/model/clients/producer/producer-config.ts";
import { brokerConfig } from "../../src/model/kafka/config.ts";
import { TIMEOUTS } from "../../src/scenario/cluster/timeouts.ts";
import type { Settings } from "./settings.ts";
import { weighted } from "./weighted.ts";

/** The fields of a scenario's fault, apart from its times. */
type Action = { readonly [field: string]: string };

export interface Fault {
  readonly action: Action;
  readonly atMs: number;
  readonly forMs: number;
}

/** In milliseconds. */
type Timeouts = Record<"session" | "lag" | "request" | "delivery", number>;

const LEADER = "leader(orders-0)";

export function timeoutsOf({ timeouts, mode }: Settings): Timeouts {
  const broker = brokerConfig(TIMEOUTS[timeouts].broker);
  const producer = resolveProducerConfig(TIMEOUTS[timeouts].producer);
  return {
    session:
      broker[mode === "kraft" ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms"],
    lag: broker["replica.lag.time.max.ms"],
    request: producer["request.timeout.ms"],
    delivery: producer["delivery.timeout.ms"],
  };
}

/** Faults that make a broker's requests or responses wait. */
function obstructions(broker: string, { mode }: Settings): fc.Arbitrary<Action> {
  const quorum = mode === "kraft" ? "controllers" : "zookeeper";
  const network = fc
    .tuple(
      weighted([4, "partition"], [1, "clog"]),
      weighted([3, "brokers"], [3, "servers"], [3, "clients"], [1, quorum], [1, "b2"], [2, null]),
      weighted([3, "both"], [2, "out"], [1, "in"]),
    )
    .map(([kind, peers, direction]) => ({
      [kind]: broker,
      ...(peers !== null && peers !== broker && { peers }),
      ...(direction !== "both" && { direction }),
    }));
  const stalls = weighted([4, "pause"], [1, "disk-hang"], [1, "disk-stall"]).map((kind) => ({
    [kind]: broker,
  }));
  return fc.oneof({ weight: 3, arbitrary: network }, stalls);
}

function restarts(broker: string, damage: Damage): fc.Arbitrary<Action> {
  const intact = fc.constantFrom("kill", "stop", "fast-restart");
  const kinds =
    damage === "none" ? intact : fc.oneof(intact, { weight: 3, arbitrary: fc.constant(damage) });
  return kinds.map((kind) => ({ [kind]: broker }));
}

const ON_OTHER_NODES = weighted<Action>(
  [3, { partition: "p1", direction: "in" }],
  [1, { partition: "p1", direction: "out" }],
  [1, { partition: "p1" }],
  [1, { clog: "p1", direction: "out" }],
  [1, { pause: "p1" }],
  [1, { kill: "p1" }],
  [1, { pause: "controller" }],
  [1, { kill: "controller" }],
);

function actions(settings: Settings, damage: Damage, isFirst: boolean): fc.Arbitrary<Action> {
  const replicas = ["b1", "b2", "b3"].slice(0, settings.replicas);
  return fc
    .constantFrom("b1", LEADER, LEADER, ...replicas)
    .chain((broker) =>
      fc.oneof(
        { weight: isFirst ? 6 : 2, arbitrary: obstructions(broker, settings) },
        { weight: isFirst ? 1 : 5, arbitrary: restarts(broker, damage) },
        ON_OTHER_NODES,
      ),
    );
}

/** Generates a time from somewhat below one of the timeouts to well above it. */
function near(...timeouts: number[]): fc.Arbitrary<number> {
  return fc
    .tuple(fc.constantFrom(...timeouts), fc.integer({ min: 7, max: 17 }))
    .map(([timeout, tenths]) => Math.round((timeout * tenths) / 10));
}

function faults(settings: Settings, damage: Damage, previous?: Fault): fc.Arbitrary<Fault> {
  const { session, lag, request, delivery } = timeoutsOf(settings);
  // A fault at time 0 precedes the producer's ID, and a later one can still precede its first write.
  const atMs =
    previous === undefined
      ? weighted([1, 0], [4, request / 2])
      : fc
          .oneof(
            near(session / 3, session, lag, request),
            fc.integer({ min: 70, max: 110 }).map((percent) => (previous.forMs * percent) / 100),
          )
          .map((delay) => previous.atMs + Math.round(delay));
  return actions(settings, damage, previous === undefined).chain((action) =>
    fc.record({
      action: fc.constant(action),
      atMs,
      forMs:
        "fast-restart" in action
          ? fc.constant(20)
          : near(previous ? session / 5 : delivery, session, request, 2 * request, delivery),
    }),
  );
}

/** The leader appends batches that the producer gets no response to, and restarts before their retries. */
function restartsWhileWritesWait(settings: Settings): fc.Arbitrary<Fault[]> {
  const { lag, request } = timeoutsOf(settings);
  const atMs = request / 2;
  const unanswered = weighted<Action>(
    [1, { partition: "b1", peers: settings.replicas > 1 ? "brokers" : "clients" }],
    [3, { partition: "p1", direction: "in" }],
    [1, { clog: "b1", peers: "clients", direction: "out" }],
  );
  return fc
    .tuple(
      unanswered,
      restarts("b1", "none"),
      near(lag / 2, lag, 2 * lag),
      near(request / 10),
      near(0, request, 1.5 * request, 1.5 * request),
    )
    .map(([obstruction, restart, delay, downtime, afterward]) => [
      { action: obstruction, atMs, forMs: delay + downtime + afterward },
      { action: restart, atMs: atMs + delay, forMs: downtime },
    ]);
}

/** The leader loses its session while it holds the producer's batches, which may be the first ones. */
function failoversWhileWritesWait(settings: Settings): fc.Arbitrary<Fault[]> {
  const { request, delivery } = timeoutsOf(settings);
  const fault = fc.record({
    action: fc.constantFrom<Action>({ partition: "b1", peers: "servers" }, { pause: "b1" }),
    atMs: fc.constantFrom(0, request / 2),
    forMs: near(request, delivery),
  });
  return fc.tuple(fault);
}

/** The producer's requests are held up until about the time at which the first one expires. */
function expiriesInFlight(settings: Settings): fc.Arbitrary<Fault[]> {
  const { request, delivery } = timeoutsOf(settings);
  return fc
    .integer({ min: delivery, max: delivery + request / 4 })
    .map((forMs) => [{ action: { partition: "p1", direction: "out" }, atMs: request / 2, forMs }]);
}

/** No plan has both a power loss and a lost disk, because no row of an answer covers both. */
export function faultPlans(settings: Settings): fc.Arbitrary<Fault[]> {
  const openings = fc.oneof(
    { weight: 4, arbitrary: fc.constant<Fault[]>([]) },
    { weight: 4, arbitrary: restartsWhileWritesWait(settings) },
    { weight: 2, arbitrary: failoversWhileWritesWait(settings) },
    expiriesInFlight(settings),
  );
  const counts = fc.integer({ min: 1, max: 3 });
  const damages = weighted<Damage>([4, "none"], [1, "power-off"], [1, "wipe-disk"]);
  return fc.tuple(openings, counts, damages).chain(([opening, count, damage]) => {
    const extend = (plan: Fault[]): fc.Arbitrary<Fault[]> =>
      plan.length >= count
        ? fc.constant(plan)
        : faults(settings, damage, plan.at(-1)).chain((fault) => extend([...plan, fault]));
    return extend(opening);
  });
}

/** Returns the damage of the row that covers these faults. */
export function damageOf(plan: readonly Fault[]): Damage {
  const damages = ["power-off", "wipe-disk"] as const;
  return damages.find((kind) => plan.some(({ action }) => kind in action)) ?? "none";
}
