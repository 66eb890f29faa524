/**
 * The model's producers do not compress. More bytes only add harm, except that a batch which fills is sent
 * before `linger.ms` has passed.
 */
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { FRAMING } from "../../scenario/clients/record-size.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { type SettingNote, warningNote } from "../../scenario/settings/read-settings.ts";

/** A shorter wait would leave most gates on latency untested, whatever their limits are. */
const NOTABLE_WAIT_MS = 50;

export function compressionNotes({ scenario, notes = [] }: ResolvedScenario): SettingNote[] {
  const setting = notes.find(({ compresses }) => compresses);
  if (setting === undefined) return [];
  const fillsEarly = scenario.producers.some(({ config, rate, padding, throughput }) => {
    const own = { ...PRODUCER_DEFAULTS, ...config };
    const records = Math.floor(Number(own["batch.size"]) / (padding + FRAMING));
    const saved = Number(own["linger.ms"]) - (1_000 * records) / rate;
    // A throughput is the size after compression.
    return throughput === undefined && saved >= NOTABLE_WAIT_MS;
  });
  if (!fillsEarly) return [];
  const { name } = setting;
  const text = `${name} is not simulated, and compressed batches would fill later, so records would wait for more of linger.ms`;
  const remedy = `Remove ${name}, and give padding the compressed size`;
  return [warningNote(name, text, { bearsOn: ["latency"], remedy })];
}
