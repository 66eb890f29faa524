/** Queries over a trial's outages. */
import type { Micros } from "../../sim/index.ts";
import type { Outage, Outcome } from "./outcome.ts";

/** Returns the outages in progress at a given time, each with only the cause at that time. */
export function outagesAt({ outages }: Pick<Outcome, "outages">, at: Micros): Outage[] {
  return outages
    .filter(({ from, to }) => from <= at && at < to)
    .map((outage) => {
      const { causes } = outage;
      const cause = causes.find(({ from, to }) => from <= at && at < to) ?? causes.at(-1);
      return { ...outage, causes: cause === undefined ? [] : [cause] };
    });
}
