/** Fits a focused trial to real Kafka, where every message costs CPU time. */
import type { Draft, Focus, Situation, Situations } from "./draft.ts";
import type { FocusName } from "./names.ts";
import { changeVotersFirst } from "./quorum.ts";
import { addDrills } from "./real-drills.ts";

export const REAL_ROUNDS = 3;

/**
 * Real Kafka ignores the model's switches, and since 4.0 it cannot create an internal topic with segments
 * below 1 MB.
 */
const MODEL_SETTINGS = /^(feature\.|(offsets\.topic|transaction\.state\.log)\.segment\.bytes$)/;

const SNAPSHOT = "a running node needs a snapshot";
const NEW_DISK = "a voter is replaced after it has lost its disk";
const LATE_WRITE = "a write arrives after its producer was fenced";

/** Situations that three random rounds would rarely bring about. */
export const FINALES: { readonly [Name in FocusName]?: readonly string[] } = {
  log: ["a broker dies between two disk operations", "the log start passes a follower"],
  quorum: [SNAPSHOT, NEW_DISK, "a voter leaves and returns"],
  transactions: [LATE_WRITE],
};

const ADDITIONS: { readonly [Name in FocusName]?: (trial: Draft) => Situations } = {
  quorum: () => ({ [SNAPSHOT]: needSnapshot, [NEW_DISK]: replaceVoter }),
  transactions: () => ({ [LATE_WRITE]: writeLate }),
};

/**
 * A controller deletes old metadata once a minute by its wall clock. The controllers restart with clocks
 * that are a minute behind, so that correcting them skips the wait and sets no running clock back.
 */
function needSnapshot(trial: Draft): void {
  trial.config["metadata.log.max.record.bytes.between.snapshots"] = 300;
  trial.config["metadata.max.retention.bytes"] = 1;
  trial.fault(0, { kill: "controllers", for: "50ms" });
  trial.fault(20, { "clock-offset": "controllers", by: "-1m", for: "2200ms" });
  const behind = "any(except(controllers, controller-leader)), any(brokers)";
  trial.fault(1_100, { [trial.pick("pause", "partition")]: behind, for: trial.ms(1_300, 1_700) });
  for (const offset of [1_200, 1_450, 1_700]) {
    const set = { "retention.ms": 600_000 + trial.now + offset };
    trial.operate(offset, { configure: "orders", set });
  }
}

function replaceVoter(trial: Draft): void {
  const voter = `ctl${trial.random.between(1, trial.servers)}`;
  trial.fault(0, { "wipe-disk": voter, for: trial.ms(100, 600) });
  trial.operate(trial.random.between(200, 1_200), { "remove-voter": voter });
  trial.operate(1_800, { "add-voter": voter });
}

/** The client's next process, or the transaction's timeout, raises the epoch while the write is under way. */
function writeLate(trial: Draft): void {
  const client = "streams" in trial.workloads ? "s1" : "t1";
  const delay = { type: "Produce.request", by: trial.ms(1_200, 2_200), for: "700ms" };
  trial.fault(0, { "delay-messages": "brokers", peers: client, ...delay });
  trial.fault(700, { kill: client, for: trial.ms(50, 200) });
}

export function forRealKafka(name: FocusName, focus: Focus): Focus {
  return {
    ...focus,
    finales: FINALES[name] ?? [],
    prepare(trial) {
      const situations = focus.prepare(trial);
      delete trial.cluster["combined"];
      trial.servers = Math.min(trial.servers, 3);
      // All other trials have static voters.
      if (name === "quorum") changeVotersFirst(trial);
      addDrills(name, trial);
      for (const key of Object.keys(trial.config)) {
        if (MODEL_SETTINGS.test(key)) delete trial.config[key];
      }
      return { ...situations, ...ADDITIONS[name]?.(trial) };
    },
  };
}

type Named = [name: string, situation: Situation];

/** Chooses a situation for each round. The last ones are half of the `finales`, as far as they are possible. */
export function withFinale(
  { random }: Draft,
  possible: readonly Named[],
  finales: readonly string[],
): Named[] {
  const favored = possible.filter(([name]) => finales.includes(name));
  const last = random.sample(favored, Math.min(favored.length, Math.ceil(finales.length / 2)));
  const others = possible.filter((one) => !last.includes(one));
  return [...random.sample(others, REAL_ROUNDS - last.length), ...last];
}
