/** Asks the form with a shortcut each question that the form without it fails. */
import type { TestFolder } from "../../entries/testing/captured.ts";
import { Reference } from "./limits.ts";
import type { Form, Pair } from "./shortcut.ts";

const USAGE_ERROR = 64;
const INTERNAL_ERROR = 70;
const SEEDS = 2;
/** A few seeds may agree by chance, so a pass counts as wrong only if this many do. */
const SEEDS_TO_CONFIRM = 10;

export interface Comparison {
  /** The names of the conditions that both forms took. */
  readonly compared: string[];
  readonly wrongPasses: string[];
}

/** Throws if the form with the shortcut takes no condition at all, because the generator is wrong then. */
export async function compare(
  { withShortcut, without }: Pair,
  folder: TestFolder,
): Promise<Comparison> {
  const reference = new Reference(without);
  const limitsOf = (seeds: number): Map<string, string> =>
    withShortcut.asksRecovery ? reference.endless(seeds) : reference.limits(seeds);
  const limits = limitsOf(SEEDS);
  const exceeded = await exceededAmong([...limits.values()], withShortcut, folder);
  const [compared, wrongPasses]: [string[], string[]] = [[], []];
  for (const [name, condition] of limits) {
    const code = exceeded.includes(condition)
      ? 1
      : (await ask(withShortcut, [condition], folder)).code;
    if (code !== USAGE_ERROR) compared.push(name);
    const confirmed = code === 0 ? limitsOf(SEEDS_TO_CONFIRM).get(name) : undefined;
    if (confirmed !== undefined && (await ask(withShortcut, [confirmed], folder)).code === 0)
      wrongPasses.push(confirmed);
  }
  if (compared.length === 0) {
    const { code, err } = await ask(withShortcut, ["loss"], folder);
    if (code === USAGE_ERROR) throw new Error(err);
  }
  return { compared, wrongPasses };
}

/** One trial answers most conditions. A search does not, because its conditions decide how light its trials are. */
async function exceededAmong(
  conditions: readonly string[],
  form: Form,
  folder: TestFolder,
): Promise<string[]> {
  if (form.command !== undefined || conditions.length === 0) return [];
  const { code, out } = await ask(form, conditions, folder);
  if (code !== 1) return [];
  const figures: { condition: string; isExceeded: boolean }[] = JSON.parse(out).conditions ?? [];
  return figures.flatMap(({ condition, isExceeded }) => (isExceeded ? condition : []));
}

async function ask(
  form: Form,
  failOn: readonly string[],
  folder: TestFolder,
): ReturnType<TestFolder["trial"]> {
  const { scenario, files = {}, command = ["run", "--seed", "1"], statesCondition } = form;
  const isShipped = typeof scenario === "string";
  if (!isShipped)
    folder.write("pair.yaml", JSON.stringify({ ...scenario, ...(statesCondition && { failOn }) }));
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  const flags = [
    ...Object.keys(files).flatMap((name) => ["--config", name]),
    ...(statesCondition ? [] : failOn.flatMap((condition) => ["--fail-on", condition])),
  ];
  const answer = await folder.trial(
    ...command,
    isShipped ? scenario : "pair.yaml",
    ...flags,
    "--json",
  );
  if (answer.code === INTERNAL_ERROR) throw new Error(answer.err);
  return answer;
}
