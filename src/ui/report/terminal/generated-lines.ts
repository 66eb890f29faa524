/** Shows the configuration that the seed generated, under the names that `--set` accepts. */
import type { Drawn } from "../../../scenario/draw.ts";
import { field } from "./fields.ts";

export function generatedLines(drawn: readonly Drawn[]): string[] {
  if (drawn.length === 0) return [];
  const settings = drawn.map(({ path, value }) => `${path}=${JSON.stringify(value)}`);
  return [field("Generated", settings.join(" "))];
}
