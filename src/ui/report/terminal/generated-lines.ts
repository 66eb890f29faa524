/** Shows the configuration that the seed generated, under the names that `--set` accepts. */
import type { Drawn } from "../../../scenario/random/draw.ts";
import { field } from "./fields.ts";

export function generatedLines(drawn: readonly Drawn[]): string[] {
  // Generated faults are listed with the plan.
  const settings = drawn
    .filter(({ path }) => path !== "faults")
    // The spaces let a long object wrap.
    .map(({ path, value }) => `${path}=${JSON.stringify(value).replaceAll(',"', ', "')}`);
  return settings.length === 0 ? [] : [field("Generated", settings.join(" "))];
}
