/** `trial compare --random`: the model beside Kafka's own classes, by random steps. */

import { join } from "node:path";
import { packageRoot } from "../../../src/campaign/library.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { progressLog } from "../../../src/cli/progress-line.ts";
import { stopOrQuit } from "../../../src/cli/quit.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { VARIANT_IDS } from "../../../src/model/variants/registry.ts";
import { grouped, paint, plural } from "../../../src/ui/report/terminal/text.ts";
import { suggestion } from "../../../src/util/nearest.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { NoJava } from "../../runtime/jvm/index.ts";
import { compareByRandom } from "../differential/compare.ts";
import type { Found, Outcome } from "../differential/comparison.ts";
import { type Subject, spell } from "../differential/subject.ts";
import { SUBJECTS } from "../differential/subjects.ts";

export interface RandomOptions {
  readonly random?: string | true;
  readonly kafka?: string;
  readonly steps?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly all?: boolean;
  readonly json?: boolean;
}

const STEPS = 100_000;

interface Comparison extends Outcome {
  readonly subject: string;
  readonly kafka: string;
  readonly seed: string;
  readonly seconds: number;
}

export async function compareRandomly(options: RandomOptions, io: Io): Promise<ExitCode> {
  const { seed = "1", variant = null, all = false, json = false } = options;
  const steps = stepsOf(options.steps);
  if (variant !== null && !(VARIANT_IDS as readonly string[]).includes(variant)) {
    const hint = suggestion(variant, VARIANT_IDS);
    throw new UsageError(`--variant ${variant}: no such variant.${hint}`);
  }
  const comparisons: Comparison[] = [];
  let close = async () => {};
  let isInterrupted = false;
  const off = stopOrQuit(io, () => {
    isInterrupted = true;
    void close();
  });
  try {
    for (const { subject, release } of plans(options)) {
      const began = io.now();
      const outcome = await compareByRandom({
        ...{ subject, release, seed, steps, variant, all },
        helpers: join(packageRoot(), "dist", "differential"),
        say: progressLog(io),
        started: (end) => {
          close = end;
        },
      });
      const seconds = Math.round((io.now() - began) / 1000);
      const comparison = { subject: subject.name, kafka: release, seed, ...outcome, seconds };
      comparisons.push(comparison);
      (json ? io.err : io.out)(format(comparison, io.color));
    }
  } catch (error) {
    if (isInterrupted) return ExitCode.INTERRUPTED;
    if (error instanceof CannotRunKafka || error instanceof NoJava)
      throw new UsageError(error.message);
    throw error;
  } finally {
    off();
  }
  if (json) io.out(`${JSON.stringify({ comparisons: comparisons.map(asData) })}\n`);
  return comparisons.some(({ found }) => found.length > 0) ? ExitCode.VIOLATED : ExitCode.HELD;
}

function stepsOf(text: string | undefined): number {
  if (text === undefined) return STEPS;
  const steps = Number(text.replaceAll(/[_,]/g, ""));
  if (Number.isSafeInteger(steps) && steps > 0) return steps;
  throw new UsageError(`--steps ${text}: expected a number of steps from 1 on, such as 100000`);
}

/** Which subjects on which releases. */
function plans({ random, kafka }: RandomOptions): { subject: Subject; release: string }[] {
  const names = SUBJECTS.map(({ name }) => name);
  const chosen = SUBJECTS.filter(({ name }) => random === true || random === name);
  if (chosen.length === 0) {
    const hint = suggestion(String(random), names);
    throw new UsageError(`--random ${random}: no such part.${hint} Known: ${names.join(", ")}.`);
  }
  const found = chosen.flatMap((subject) =>
    Object.keys(subject.releases)
      .filter((release) => kafka === undefined || `${release}.`.startsWith(`${kafka}.`))
      .map((release) => ({ subject, release })),
  );
  if (found.length > 0) return found;
  const known = new Set(chosen.flatMap(({ releases }) => Object.keys(releases)));
  throw new UsageError(
    `--kafka ${kafka}: its classes are not known here. Known: ${[...known].join(", ")}.`,
  );
}

function asData({ known, found, ...comparison }: Comparison) {
  return {
    ...comparison,
    known: known.map(({ difference: { why }, runs }) => ({ why, runs })),
    differences: found.map(({ difference, story, after, runs }) => {
      const { setup, before, model, kafka, fields } = difference;
      return { after, runs, setup, story, before, model, kafka, fields };
    }),
  };
}

function format(comparison: Comparison, color: boolean): string {
  const { subject, kafka, agreed, known, found, seconds } = comparison;
  const text = found.map((one) => story(one, color));
  for (const { difference, runs } of known) {
    text.push(`  known, ended ${runs} ${runs === 1 ? "run" : "runs"}: ${difference.why}`);
  }
  const outcome = found.length === 0 ? "the same" : `${plural(found.length, "difference")}`;
  text.push(`${subject}  Kafka ${kafka}  ${grouped(agreed)} steps, ${outcome}  ${seconds} s`);
  return `${text.join("\n")}\n`;
}

/** The steps, then what each side says of the last one. */
function story({ difference, story: steps, after, runs }: Found, color: boolean): string {
  const colors = paint(color);
  const { setup, before, model, kafka, fields } = difference;
  const lines = [`  after ${grouped(after)} steps, in ${plural(runs, "run")}:`];
  lines.push(`    ${spell({ kind: "run", ...setup })}`);
  for (const [index, { text, strange, answer }] of steps.entries()) {
    const suffix = index === steps.length - 1 ? "" : `  -> ${answer}`;
    lines.push(`    ${text}${suffix}${strange ? "  (no honest client sends this)" : ""}`);
  }
  if (fields.length > 0) lines.push(`  differs: ${fields.join(", ")}`);
  lines.push(`  before  ${before}`);
  lines.push(colors.red(`  model   ${model.answer}  ${model.state}`));
  lines.push(colors.green(`  Kafka   ${kafka.answer}  ${kafka.state.slice(0, 1500)}`));
  return lines.join("\n");
}
