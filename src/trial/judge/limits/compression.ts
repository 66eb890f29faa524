/**
 * The model's producers do not compress. More bytes only add harm, except that a batch which fills is sent
 * before `linger.ms` has passed.
 */
import { PRODUCER_DEFAULTS } from "../../../model/clients/config.ts";
import { FRAMING } from "../../../scenario/clients/record-size.ts";
import type { ResolvedScenario } from "../../../scenario/scenario.ts";
import { MILLISECOND } from "../../../sim/index.ts";
import type { ClientWork } from "../../outcome/work.ts";

export function compressionOf({
  scenario,
  notes = [],
}: ResolvedScenario): ClientWork["compression"] {
  const setting = notes.find(({ compresses }) => compresses)?.name;
  if (setting === undefined) return undefined;
  const saved = scenario.producers.map(({ config, rate, padding, throughput }) => {
    // A throughput is the size after compression.
    if (throughput !== undefined) return 0;
    const own = { ...PRODUCER_DEFAULTS, ...config };
    const records = Math.floor(Number(own["batch.size"]) / (padding + FRAMING));
    return Number(own["linger.ms"]) - (1_000 * Math.max(1, records)) / rate;
  });
  const wait = Math.round(Math.max(0, ...saved) * MILLISECOND);
  return wait === 0 ? undefined : { setting, wait };
}
