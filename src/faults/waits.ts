/**
 * The values of `when` that wait for a state, whereas a trigger waits for an event. Faults and an operator's
 * actions have them alike, and src/trial/procedures carries them out.
 */
import type { Micros } from "../sim/index.ts";
import type { FaultBase } from "./kinds/kind.ts";

export interface Wait {
  readonly description: string;
  /** It waits for the end of the entry above it in the same list. */
  readonly followsPrevious: boolean;
  readonly needsSync: boolean;
  /** The partitions need only be able to spare the next broker of a series. */
  readonly allowsLag?: true;
}

export const IN_SYNC = "in sync";
export const AFTER_PREVIOUS_IN_SYNC = "previous ends and in sync";
export const WAIT_FORMS = [IN_SYNC, "previous ends", AFTER_PREVIOUS_IN_SYNC] as const;

/** Only a fault that restarts one node after another can have it. */
export const MIN_ISR = "min isr";
export const FAULT_WAIT_FORMS = [...WAIT_FORMS, MIN_ISR] as const;

export const WAITS: { readonly [Form in (typeof FAULT_WAIT_FORMS)[number]]: Wait } = {
  [IN_SYNC]: {
    description:
      "Every partition is in sync, at the time in `at` or later. A `rolling-restart` waits for that before and after each node",
    followsPrevious: false,
    needsSync: true,
  },
  "previous ends": {
    description: "The entry above this one has ended",
    followsPrevious: true,
    needsSync: false,
  },
  [AFTER_PREVIOUS_IN_SYNC]: {
    description: "The entry above this one has ended, and then every partition is in sync",
    followsPrevious: true,
    needsSync: true,
  },
  [MIN_ISR]: {
    description:
      "Only for a `rolling-restart`: the previous node is ready, and no partition needs the next one for its `min.insync.replicas`",
    followsPrevious: false,
    needsSync: true,
    allowsLag: true,
  },
};

export const PATIENCE_DESCRIPTION =
  "How long it waits for the partitions to be in sync, or for the action above it, before the trial fails. By default, it fails once nothing has advanced for 60s";

export const NEEDS_START = `"${IN_SYNC}" needs the time from which it waits. To follow the entry above, write "previous ends and in sync"`;

/** Returns null for a trigger, and for anything else that is not a wait. */
export function waitNamed(text: unknown): Wait | null {
  const form = FAULT_WAIT_FORMS.find((known) => known === text);
  return form === undefined ? null : WAITS[form];
}

export function waitOf({ when }: Pick<FaultBase, "when">): Wait | null {
  return waitNamed(when?.moment);
}

export function withPatience<Waiting extends FaultBase>(fault: Waiting, patience: Micros): Waiting {
  return fault.when === undefined ? fault : { ...fault, when: { ...fault.when, patience } };
}
