/** Brings a miniature from its healthy start into the state that a running cluster has described. */
import { OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { Fields } from "../../../src/scenario/fields.ts";
import type { Replicas, TopicKind } from "../kinds.ts";
import { type Broker, offsetsFactorOf, type System } from "../system.ts";
import { LOAD_START } from "../timing.ts";
import { dedicatedZonesOf } from "./availability.ts";

/** All times are in seconds. By then, the coordinators' topics exist and the group has its positions. */
const REASSIGNMENT = LOAD_START - 2;
const ELECTION = LOAD_START - 1;
/** Every partition has some records by then. */
const DROP_OUT = LOAD_START + 2;

export interface PlacedKind {
  readonly kind: TopicKind;
  readonly replicas: Replicas;
}

export interface StartingState {
  readonly admin: readonly Fields[];
  /** They last until the load ends. */
  readonly faults: readonly Fields[];
}

export function allReplicasOf({ kind, replicas }: PlacedKind): Broker[] {
  return [...replicas, ...kind.lagging, ...kind.down];
}

/** `brokers` are those of the miniature, and `internal` is a coordinator's partition. */
export function startingState(
  brokers: readonly Broker[],
  data: PlacedKind,
  internal: PlacedKind | undefined,
  system: System,
): StartingState {
  const idOf = (broker: Broker): number => brokers.indexOf(broker) + 1;
  const nameOf = (broker: Broker): string => `b${idOf(broker)}`;
  const move = (topic: string, to: readonly Broker[]): Fields[] => [
    { at: `${REASSIGNMENT}s`, reassign: `${topic}-0`, to: to.map(idOf) },
    { at: `${ELECTION}s`, elect: "preferred" },
  ];
  const sound = brokers.filter((broker) => !broker.isDown && system.brokers.includes(broker));
  const admin = internal ? move(internal.kind.topics[0].name, allReplicasOf(internal)) : [];
  if (internal === undefined && sound.length < brokers.length)
    admin.push(...move(OFFSETS_TOPIC, sound.slice(0, offsetsFactorOf(system))));
  const at = `${DROP_OUT}s`;
  const lagging = [...data.kind.lagging, ...(internal?.kind.lagging ?? [])].map(nameOf);
  return {
    admin,
    faults: [
      ...brokers.filter(({ isDown }) => isDown).map((broker) => ({ stop: nameOf(broker), at })),
      // A graceful restart takes a replica out of the ISR at once.
      ...lagging.flatMap((name) => [
        { stop: name, at, for: "5s" },
        { "drop-messages": name, peers: "brokers", type: "Fetch.response", at },
      ]),
    ],
  };
}

/** A scenario cannot mix combined and dedicated controllers, so the dedicated ones become empty brokers. */
export function withUniformQuorum(system: System): System {
  const { brokers, quorum } = system;
  const voters = brokers.filter(({ isVoter }) => isVoter).length;
  if (quorum.kind === "zookeeper" || voters === 0 || voters > quorum.size) return system;
  return {
    ...system,
    quorum: { ...quorum, isCombined: true },
    brokers: [
      ...brokers.map((broker) => ({ ...broker, isController: broker.isVoter === true })),
      ...dedicatedZonesOf(system).map((zone) => ({ zone, isController: true })),
    ],
  };
}
