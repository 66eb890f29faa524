/** Words what the ordinary trials of an answer have tried. */
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import type { CommonAnswer, TriedFault } from "../engine/answer.ts";
import { listPhrase, sampledClause } from "../engine/answer-text.ts";

/** The row `Tried`. A harm that is in the headline is not described again. */
export function sampleSentences({ sample }: CommonAnswer, headline: string): string[] {
  if (sample === null) return [];
  const { trials, tried, harms, reductions } = sample;
  if (trials === 0 && harms.length === 0) return [];
  const count = trials === 0 ? "no trial ran to its end" : plural(trials, "trial");
  const faults = tried.length === 0 ? "" : `, with ${faultsPhrase(tried)}`;
  const how = reductions.length === 0 ? "" : `, ${listPhrase([...new Set(reductions)])}`;
  return [
    `your whole scenario${faults} (${count}${how})`,
    ...harms.map(sampledClause).filter((clause) => !headline.includes(clause)),
  ];
}

/** Such as "each of b1 to b6 and rack a to c killed, stopped and isolated". */
function faultsPhrase(tried: readonly TriedFault[]): string {
  const targets = [...groupBy(tried, ({ target }) => target)].map(([target, own]) => ({
    target,
    effects: listPhrase([...new Set(own.map(({ effect }) => effect))]),
  }));
  const phrases = [...groupBy(targets, ({ effects }) => effects)].map(([effects, own]) => {
    // A rack with one broker shares that broker's trials, so the two come mixed.
    const byKind = groupBy(
      own.map(({ target }) => target),
      (target) => /^(rack|zone) /.exec(target)?.[0],
    );
    const names = listPhrase([...byKind.values()].flatMap(inRanges));
    return `${own.length > 1 ? "each of " : ""}${names} ${effects}`;
  });
  return phrases.join(", and ");
}

/** Three or more names whose last numbers or letters follow each other become one, such as `b1 to b6`. */
function inRanges(names: readonly string[]): string[] {
  const runs: string[][] = [];
  for (const name of names) {
    const run = runs.at(-1);
    if (run !== undefined && successorOf(run.at(-1) as string) === name) run.push(name);
    else runs.push([name]);
  }
  return runs.flatMap((run) =>
    run.length < 3 ? run : `${run[0]} to ${run.at(-1)?.replace(/^(rack|zone) /, "")}`,
  );
}

function successorOf(name: string): string {
  return name.replace(/\d+$|[a-y]$/i, (end) =>
    /\d/.test(end) ? String(Number(end) + 1) : String.fromCharCode(end.charCodeAt(0) + 1),
  );
}
