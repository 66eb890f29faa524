/** Queries over a trial's outages. */
import type { Micros } from "../../sim/index.ts";
import type { Outage, Outcome } from "./outcome.ts";

/** Stands in for the partition in an outage of one of the `zookeeperClients`. */
export const ZOOKEEPER = "ZooKeeper";

/** Only this many of the longest outages are listed, since thousands of partitions can go down together. */
export const OUTAGES_LISTED = 200;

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
