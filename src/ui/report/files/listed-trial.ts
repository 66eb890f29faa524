/** A trial as a campaign's page lists it. */
import type { Micros } from "../../../sim/index.ts";
import { STATUSES, type Status } from "../../../trial/status.ts";
import type { Volume } from "../../../trial/volume.ts";

export interface ListedTrial {
  readonly scenario: string;
  readonly seed: string;
  /** A trial that failed only a requirement is `violated` here, which gives its color and its rank. */
  readonly status: Status;
  readonly hasFailed?: true;
  readonly checks: readonly string[];
  readonly events: number;
  readonly lost: number;
  readonly lostVolume?: Volume;
  /** The longest outage. */
  readonly outage: Micros;
  /** Milliseconds since the campaign started. */
  readonly at: number;
  /** The failure file that repeats the trial, if there is one. */
  readonly file: string | null;
  /** The URL of the trial's report, relative to the campaign's page. */
  readonly link?: string | undefined;
}

export function statusWord({ status, hasFailed }: ListedTrial): string {
  return hasFailed ? "failed" : status;
}

export function worstFirst(a: ListedTrial, b: ListedTrial): number {
  return (
    STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status) ||
    b.lost - a.lost ||
    b.outage - a.outage
  );
}

/** Returns undefined if the seed is ambiguous, because a stored failure ran under it too. */
export function findTrial<Trial extends ListedTrial>(
  trials: readonly Trial[],
  { scenario, seed }: Pick<ListedTrial, "scenario" | "seed">,
): Trial | undefined {
  const found = trials.filter((trial) => trial.seed === seed && trial.scenario === scenario);
  return found.length === 1 ? found[0] : undefined;
}
