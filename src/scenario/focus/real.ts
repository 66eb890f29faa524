/** Fits a focused trial to real Kafka, where every message costs CPU time. */
import type { Focus } from "./draft.ts";

export const REAL_ROUNDS = 3;

/**
 * Real Kafka ignores the model's switches, and since 4.0 it cannot create an internal topic with segments
 * below 1 MB.
 */
const MODEL_SETTINGS = /^(feature\.|(offsets\.topic|transaction\.state\.log)\.segment\.bytes$)/;

export function forRealKafka(focus: Focus): Focus {
  return {
    ...focus,
    prepare(trial) {
      const situations = focus.prepare(trial);
      delete trial.cluster["combined"];
      trial.servers = Math.min(trial.servers, 3);
      for (const key of Object.keys(trial.config)) {
        if (MODEL_SETTINGS.test(key)) delete trial.config[key];
      }
      return situations;
    },
  };
}
