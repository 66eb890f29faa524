/** Fits a focused trial to real Kafka, where every message costs CPU time. */

import type { Situation } from "../situations/situation.ts";
import { lacksSetting } from "../unapplied/releases.ts";
import type { Draft, Focus } from "./draft.ts";
import type { FocusName } from "./names.ts";
import { changeVotersFirst } from "./quorum.ts";
import { addDrills } from "./real-drills.ts";

const REAL_ROUNDS = 3;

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
  replication: ["followers drop out, and then the leader fails"],
  log: ["a broker dies between two disk operations", "the log start passes a follower"],
  quorum: [SNAPSHOT, NEW_DISK, "a voter leaves and returns"],
  transactions: [LATE_WRITE],
};

export function forRealKafka(name: FocusName, focus: Focus): Focus {
  return {
    ...focus,
    finales: FINALES[name] ?? [],
    prepare(trial) {
      focus.prepare(trial);
      delete trial.cluster["combined"];
      trial.servers = Math.min(trial.servers, 3);
      // All other trials have static voters.
      if (name === "quorum") {
        changeVotersFirst(trial);
        trial.config["metadata.log.max.record.bytes.between.snapshots"] = 300;
        trial.config["metadata.max.retention.bytes"] = 1;
      }
      addDrills(name, trial);
      for (const key of Object.keys(trial.config)) {
        const isMissing = !trial.isKRaft && lacksSetting(trial.setting.release, key);
        if (MODEL_SETTINGS.test(key) || isMissing) delete trial.config[key];
      }
    },
  };
}

/** Chooses a situation for each round. The last ones are half of the `finales`, as far as they are possible. */
export function withFinale(
  { random }: Draft,
  possible: readonly Situation[],
  finales: readonly string[],
): Situation[] {
  const favored = possible.filter(({ name }) => finales.includes(name));
  const last = random.sample(favored, Math.min(favored.length, Math.ceil(finales.length / 2)));
  const others = possible.filter((one) => !last.includes(one));
  return [...random.sample(others, Math.min(others.length, REAL_ROUNDS - last.length)), ...last];
}
