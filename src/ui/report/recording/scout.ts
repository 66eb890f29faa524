/** Finds the moment that a report opens on. */

import { isCustomCheck } from "../../../checks/catalogue.ts";
import type { Observers } from "../../../sim/index.ts";
import type { TrialFinding } from "../../../trial/failure/findings.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { describeFault } from "../../../trial/story/format-fault.ts";
import type { Moment } from "./format.ts";

interface TurningPoint extends Moment {
  readonly partition: string;
  /** The lowest affected offset. */
  readonly offset: number;
}

/** Finds turning points: log truncations and leader elections. */
export class Scout {
  readonly #points: TurningPoint[] = [];

  watch(observers: Observers): void {
    const name = ({ topic, partition }: { topic: string; partition: number }) =>
      `${topic}-${partition}`;
    const ends = new Map<string, number>();
    observers.on("LogTruncated", (fact, _node, at) => {
      if (fact.from <= fact.to) return;
      const description = `b${fact.broker} truncates ${name(fact)} ${fact.from} → ${fact.to}`;
      this.#points.push({ at, description, partition: name(fact), offset: fact.to });
    });
    observers.on("BecameLeader", (fact, _node, at) => {
      const partition = name(fact);
      const behind = fact.logEndOffset < (ends.get(partition) ?? 0);
      ends.set(partition, fact.logEndOffset);
      const description = `b${fact.broker} leads ${partition}, epoch ${fact.leaderEpoch}${behind ? ", with a shorter log" : ""}`;
      this.#points.push({ at, description, partition, offset: fact.logEndOffset });
    });
    observers.on("LogTruncated", (fact) => {
      ends.set(name(fact), fact.to);
    });
    observers.on("HighWatermarkMoved", (fact) => {
      const partition = name(fact);
      if (fact.to > (ends.get(partition) ?? 0)) ends.set(partition, fact.to);
    });
  }

  choose(result: TrialResult, main: TrialFinding | undefined): Moment {
    if (main === undefined) {
      const fault = result.plan.faults[0];
      const chaos = result.phases.find(({ name }) => name === "chaos");
      return fault === undefined
        ? { at: chaos?.from ?? 0, description: "load starts" }
        : { at: fault.at, description: `first fault: ${describeFault(fault)}` };
    }
    // A record is lost after its acknowledgment, in the events that lead to the check's finding.
    const finding =
      main.harm === undefined || main.harm === "loss" ? (main.reported ?? main) : main;
    const description = finding === main ? main.observed : `${finding.check} is seen`;
    const seen: Moment = { at: finding.at, description };
    const partition =
      finding.topic === undefined ? null : `${finding.topic}-${finding.partition ?? 0}`;
    const offset = finding.offset ?? Number.POSITIVE_INFINITY;
    // A custom check tests an application, so faults explain its failure better than elections do.
    const about = isCustomCheck(finding)
      ? result.plan.faults
          .map((fault) => ({ at: fault.at, description: describeFault(fault) }))
          .sort((a, b) => a.at - b.at)
      : this.#points.filter(
          (point) =>
            partition === null || (point.partition === partition && point.offset <= offset),
        );
    const points = about.filter(({ at }) => at <= finding.at);
    // A checker only sees a loss at the end of the trial, so focus on the cause instead.
    const hasOwnTime = finding === main || main.kind === "invariant";
    const heal = hasOwnTime ? undefined : result.phases.find(({ name }) => name === "heal");
    const late = heal?.from ?? result.virtualMicros;
    const cause = points[points.length - 1];
    return finding.at >= late && cause !== undefined
      ? { at: cause.at, description: cause.description }
      : seen;
  }
}
