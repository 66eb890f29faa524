/** A group does not read a record again once it has had the time to commit it undisturbed. */
import { effectsOf } from "../../faults/plan.ts";
import { FunctionCode } from "../../observe/history/table.ts";
import type { Span } from "../../observe/spans.ts";
import { formatTime, MILLISECOND, type Micros } from "../../sim/index.ts";
import { briefly } from "../phrases.ts";
import { disturbances, type Reader, readersOf, readRecoveryOf, roundOf } from "./allowances.ts";
import type { Breach, Evidence, Promised } from "./promise.ts";

export const needlessRereads: Promised = (trial, except) => {
  const groups = new Set(trial.scenario.consumers.flatMap(({ group }) => group ?? []));
  return [...groups].flatMap((group) => {
    const members = readersOf(trial.scenario, group);
    if (keepsOffsets(trial, group, members)) return rereadsOf(trial, group, members);
    except("the rereads of a group whose offsets may have been removed or never stored");
    return [];
  });
};

function keepsOffsets(
  { scenario, faults, waived }: Evidence,
  group: string,
  members: Reader[],
): boolean {
  const isChanged = scenario.admin.some((one) =>
    [one["reset-offsets"], one["delete-offsets"], one["delete-group"]].includes(group),
  );
  const mayExpire = faults.some((fault) => effectsOf(fault).clock?.shift);
  const commits = members.every(({ commit }) => commit !== "never");
  return commits && !isChanged && !mayExpire && waived.length === 0;
}

function rereadsOf(trial: Evidence, group: string, members: Reader[]): Breach[] {
  const repeats = trial.tally.processedBy(group)?.repeats ?? [];
  if (repeats.length === 0) return [];
  const allowed = Math.max(...members.map(commitTimeOf)) + trial.facts.patience.delay;
  const recovery = Math.max(...members.map((one) => readRecoveryOf(trial, one)));
  const unrest = [...disturbances(trial, recovery), ...rebalances(trial, group)];
  return repeats
    .filter(({ isCopy, firstAt, at }) => !isCopy && at > firstAt + allowed)
    .filter(
      ({ firstAt }) => !unrest.some(({ from, to }) => from <= firstAt + allowed && to > firstAt),
    )
    .map(({ topic, partition, from, member, before, firstAt, at }) => ({
      ...{ at, topic, partition, offset: from },
      observed: `${member} of the group ${group} read ${topic}-${partition} again from offset ${from}, although ${before} had read it at ${formatTime(firstAt)} and nothing disturbed the ${briefly(allowed)} that a commit may take`,
    }));
}

function commitTimeOf(member: Reader): Micros {
  const interval = member.commit === "auto" ? member.config["auto.commit.interval.ms"] : 0;
  return interval * MILLISECOND + roundOf(member);
}

/** A rebalance rejects commits, and starts the interval of automatic ones again. */
function rebalances({ ops }: Evidence, group: string): Span[] {
  const spans: Span[] = [];
  for (let position = 0; position < ops.length; position++) {
    if (ops.functionAt(position) !== FunctionCode.Subscribe) continue;
    const at = ops.time[position] as Micros;
    if (ops.extrasAt(position)?.group === group) spans.push({ from: at, to: at });
  }
  return spans;
}
