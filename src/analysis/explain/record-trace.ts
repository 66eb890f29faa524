/** Traces an offset by running a trial again with observers, so no prior recording is needed. */

import { accountIn } from "../../trial/judge/judge.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import { type Ending, type RecordName, type RecordTrace, RecordTracer } from "./record-tracer.ts";

/** Runs the trial to completion. Model errors propagate. */
export function traceRecord(options: TrialOptions, record: RecordName): RecordTrace {
  const found: { tracer?: RecordTracer } = {};
  const trial = new Trial({
    ...options,
    onWorld(current) {
      options.onWorld?.(current);
      const { world } = current;
      found.tracer = new RecordTracer(world.observers, record, (id) => world.node(id).name);
    },
  });
  trial.run();
  return (found.tracer as RecordTracer).finish(endingOf(trial, record.topic, record.partition));
}

/** Call it once the trial has run. */
export function endingOf(trial: Trial, topic: string, partition: number): Ending {
  const { world, effects } = trial;
  const account = accountIn(world);
  const streams = trial.scenario.streams?.from === topic ? effects?.streams : undefined;
  return {
    endedAt: world.now,
    leader: trial.roles.leader(topic, partition)?.name ?? null,
    stateOf: (value) => account?.stateOf(topic, partition, value),
    effectOf: (offset) => streams?.effectOf(partition, offset) ?? null,
    transferOf: (value) => effects?.transfers?.effectOf(value) ?? null,
  };
}
