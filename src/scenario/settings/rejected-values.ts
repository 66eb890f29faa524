/** Finds the values that Kafka would reject among a scenario's settings that are not simulated. */

import type { Fields } from "../fields.ts";
import { isBetween, isPick } from "../random/draw.ts";
import type { SettingOwner } from "./names/aliases.ts";
import { meaningOf } from "./names/spelling.ts";
import { expectedInstead } from "./names/unsimulated-values.ts";
import { mistake, numberIn, type SettingNote, warningNote } from "./read-settings.ts";

const LARGEST_LONG = "9223372036854775807";

/** The schema checks the simulated settings, and never sees these. */
export function rejectedValues(config: Fields, owner: SettingOwner): SettingNote[] {
  return Object.entries(config).flatMap(([name, written]) => {
    const meaning = meaningOf(name, owner);
    if (meaning === null || !("withoutEffect" in meaning)) return [];
    const setting = meaning.withoutEffect;
    return choicesOf(written).flatMap((value) => {
      const expected = expectedInstead(setting, plainText(value, setting), owner);
      if (expected === null) return [];
      const text = formatRejection(name, String(value), expected);
      return warningNote(name, text, mistake("Correct or remove it"));
    });
  });
}

export function formatRejection(name: string, value: string, expected: string): string {
  return `Kafka rejects ${name}=${value}, because it expects ${expected}`;
}

function choicesOf(value: unknown): readonly unknown[] {
  if (isPick(value)) return value.pick.flatMap(choicesOf);
  return isBetween(value) ? value.between : [value];
}

/** A scenario may write any size or time with a unit. YAML rounds the largest long. */
function plainText(value: unknown, setting: string): string {
  const text = String(value).trim();
  const number = numberIn(text, setting);
  if (number === null) return text;
  return number === Number(LARGEST_LONG) ? LARGEST_LONG : String(number);
}
