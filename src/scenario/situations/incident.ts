/**
 * An incident is a situation that is written in the seconds of a production system. The audit plays it at
 * that pace, and the searches play it faster.
 */
import type { Fields } from "../fields.ts";
import type { Dice } from "./schedule.ts";
import type { Shape } from "./shape.ts";
import type { Stage } from "./stage.ts";

/** Where and for how long an incident strikes. All times are in seconds. */
export interface Site extends Pick<Dice, "pick"> {
  readonly shape: Shape;
  /** The target of a fault on one broker. */
  readonly victim: string;
  /** The victim, and the other servers on its machine. */
  readonly machine: string;
  /** The replicas that fetch from the victim. */
  readonly followers: string;
  readonly zone: string;
  /** How long a machine is away. */
  readonly away: number;
  /** The time in which a leader removes a follower that has stopped fetching. */
  readonly isrShrinks: number;
  /** Each short fault is prolonged by this much. */
  readonly extra: number;
  readonly deployment: { readonly graceSeconds?: number; readonly isEphemeral?: boolean };
}

export type TimedFault = Fields & { readonly at: number; readonly for: number };

export interface Plan {
  /** It describes the first choice of each `pick`, which is the one that the audit makes. */
  readonly description: string;
  readonly faults: readonly TimedFault[];
  /** When the last fault ends. */
  readonly end: number;
  /** An outage of this length lasted until the repair. Absent if the faults are short. */
  readonly repairAfter?: number;
  /** The length of a fault that may end before the clients' timeouts do. */
  readonly shortFault?: number;
}

export interface Incident {
  /** Its name in the audit's results. */
  readonly name: string;
  /** The audit plays it once for each kind of these that a system has. */
  readonly aim: "leaders" | "leaders and coordinator" | "zones" | "topics" | "groups";
  /** What fails, if that is more than a process or a zone. Only `any machine` includes those without a broker. */
  readonly scope?: "leader's machine" | "any machine" | "quorum";
  plan(site: Site): Plan;
}

/** A search plays one second of an incident in this many milliseconds. */
const SECOND_MS = 25;
/** The cluster gets this long before the next round. */
const RESPITE_MS = 600;

export function asIncident(incident: Incident): { incident: Incident; play(stage: Stage): void } {
  return {
    incident,
    play(stage) {
      const { faults, end } = incident.plan(siteOn(stage, incident));
      for (const { at, ...fault } of faults)
        stage.fault(at * SECOND_MS, { ...fault, for: `${fault.for * SECOND_MS}ms` });
      stage.length = end * SECOND_MS + RESPITE_MS;
    },
  };
}

function siteOn(stage: Stage, { aim }: Incident): Site {
  const { shape } = stage;
  const partition = stage.partition();
  const groups = aim === "leaders and coordinator" ? shape.groups : [];
  const lagMs = shape.config["replica.lag.time.max.ms"] / shape.scale;
  const victim = stage.pick(
    `leader(${partition})`,
    ...groups.map(({ name }) => `coordinator(${name})`),
  );
  return {
    shape,
    pick: (values) => stage.pick(...values),
    victim,
    machine: victim,
    followers: `followers(${partition})`,
    zone: shape.zones[0] ?? "",
    away: stage.between(70, 100),
    isrShrinks: Math.ceil(Math.min(1.5 * lagMs, stage.period) / SECOND_MS) + stage.below(20),
    extra: stage.pick(0, 0, 50),
    deployment: {},
  };
}
