/** Finds a written fault during which no client could have noticed an outage or a slow send. */
import { clipped, covered, OUTAGE_FROM, type Span, without } from "../../observe/spans.ts";
import { groupBy } from "../../util/group-by.ts";
import type { FailOn } from "../failure/conditions.ts";
import type { FaultInForce, WriterWork } from "../outcome/work.ts";
import { briefly } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import type { Lack } from "./missing-clients.ts";

type Trial = Pick<TrialResult, "clientWork" | "outcome" | "scenario">;

/** A group has an outage while records wait for it, even if its members are down, so only writers matter. */
export function blindSpot(
  { of, scope }: FailOn,
  { clientWork, outcome, scenario }: Trial,
): Lack | null {
  const topics = (outcome.scopes ?? [])
    .filter(({ name }) => name === scope)
    .flatMap(({ kind, name, related }) => (kind === "topic" ? name : related));
  const writers = clientWork.writers.filter(
    ({ topic, isProducer }) =>
      (scope === undefined || topics.includes(topic)) && (isProducer || of !== "latency"),
  );
  const byTopic = [...groupBy(writers, ({ topic }) => topic).values()];
  const lacks = clientWork.faults.flatMap((fault) => {
    // One busy topic must not hide another whose writers died, unless the fault is meant to restart them.
    const dead = fault.isOnClients ? [] : byTopic.flatMap((own) => whileDown(fault, own) ?? []);
    return (
      dead[0] ??
      whileDown(fault, writers) ??
      whileIdle(fault, writers, scenario.healAfter !== undefined) ??
      []
    );
  });
  const [lack] = lacks;
  // Generated faults may kill clients.
  return lack === undefined ? null : { ...lack, ...(scenario.nemesis && { isOnceEnough: true }) };
}

/** An instant fault needs a client at that instant. */
function gapsDuring({ from, to }: FaultInForce, writers: readonly WriterWork[]): Span[] {
  return without(
    { from, to: Math.max(to, from + 1) },
    writers.flatMap(({ working }) => working),
  );
}

function whileDown(fault: FaultInForce, writers: readonly WriterWork[]): Lack | null {
  const gaps = gapsDuring(fault, writers);
  const downtime = ({ stopped }: WriterWork): Span[] =>
    gaps.flatMap((gap) => clipped(stopped, gap));
  const time = covered(writers.flatMap(downtime));
  const dead = writers.find((writer) => downtime(writer).length > 0);
  if (time < OUTAGE_FROM || dead === undefined) return null;
  return {
    reason: `no producer of ${dead.topic} was alive for ${briefly(time)} during ${fault.fault}`,
    remedy: `Add a producer for ${dead.topic} that the faults leave running${fault.isOnClients ? "" : ", for example in another zone"}`,
  };
}

function whileIdle(
  fault: FaultInForce,
  writers: readonly WriterWork[],
  healsLate: boolean,
): Lack | null {
  const time = covered(gapsDuring(fault, writers));
  if (time === 0 || time < Math.min(OUTAGE_FROM, fault.to - fault.from)) return null;
  // A short restart of a client leaves nothing unmeasured.
  if (fault.isOnClients && time < OUTAGE_FROM) return null;
  const extent = time < OUTAGE_FROM ? "" : ` for ${briefly(time)}`;
  return {
    reason: `no producer had records to send${extent} during ${fault.fault}`,
    remedy: healsLate
      ? "Remove healAfter, so that the load lasts as long as the faults"
      : "Add a producer with a rate of at least 1 that runs from the start",
  };
}
