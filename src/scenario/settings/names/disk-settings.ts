/** The settings that are not simulated, and matter only to a disk with a size. */
import { settingOf } from "./spelling.ts";

/** Kafka's defaults, which the model follows. */
const DEFAULTS: ReadonlyMap<string, string> = new Map([
  ["file.delete.delay.ms", "60000"],
  ["log.segment.delete.delay.ms", "60000"],
]);

export function changesDiskUse(name: string, value: unknown): boolean {
  const simulated = DEFAULTS.get(settingOf(name));
  return simulated !== undefined && simulated !== String(value).trim();
}
