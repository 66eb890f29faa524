/** Servers that share a machine, and so fail together. Only such servers have a `machine`. */
import { groupBy } from "../../src/util/group-by.ts";
import { type Broker, quorumZonesOf, type System } from "./system.ts";

export interface Machine {
  readonly name: string;
  readonly brokers: readonly Broker[];
  /** The positions of the quorum's dedicated members on it. */
  readonly members: readonly number[];
}

type Nodes = Pick<System, "brokers" | "quorum">;

const APART = new WeakMap<System, System>();

export function machinesOf({ brokers, quorum: { machines = [] } }: Nodes): Machine[] {
  const names = new Set([...brokers.map(({ machine }) => machine), ...machines]);
  return [...names].flatMap((name) =>
    name === undefined
      ? []
      : {
          name,
          brokers: brokers.filter(({ machine }) => machine === name),
          members: [...machines.keys()].filter((i) => machines[i] === name),
        },
  );
}

/** Returns the machines that have two brokers, or two members of the quorum. */
export function crowdedMachines(system: Nodes): Machine[] {
  return machinesOf(system).filter(
    ({ brokers, members }) => brokers.length > 1 || members.length > 1,
  );
}

/** Leaves the first broker and the first member on each machine, and gives the others their own. */
export function uncrowded(system: System): System {
  const { brokers, quorum } = system;
  const firsts = [...groupBy(brokers, ({ machine }) => machine).values()].map(([first]) => first);
  const machines = (quorum.machines ?? []).map((name, i, all) =>
    all.indexOf(name) === i ? name : undefined,
  );
  return {
    ...system,
    brokers: brokers.map((one) => (firsts.includes(one) ? one : { ...one, machine: undefined })),
    quorum: { ...quorum, machines },
  };
}

/** Returns the system as the failure of a single process sees it. Every server stays in its zone. */
export function withoutMachines(system: System): System {
  if (machinesOf(system).length === 0) return system;
  const { brokers, quorum } = system;
  const apart = APART.get(system) ?? {
    ...system,
    brokers: brokers.map((broker) => ({ ...broker, machine: undefined })),
    quorum: {
      ...quorum,
      machines: [],
      ...(!quorum.isCombined && { zones: quorumZonesOf(system) }),
    },
  };
  APART.set(system, apart);
  return apart;
}
