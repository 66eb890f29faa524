/** Measures how fast the search gets deep, side by side with its prototype if that is given. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { explore } from "../../../entries/testing.ts";
import { isKnownBug } from "../../../src/explore/engine/answer.ts";
import type { State } from "../../../src/explore/engine/search.ts";
import type { Answer } from "../../../src/explore/partition/partition-answer.ts";
import { rowSentences } from "../../../src/explore/partition/partition-text.ts";
import { boundOf, ReducedSearch } from "../../../src/explore/partition/row-search.ts";
import { SmallPartition } from "../../../src/explore/partition/small-partition.ts";
import { questionWith } from "../../../src/explore/testing/questions.ts";
import type { StepKind } from "../../../src/scenario/steps/steps.ts";

/** The prototype loses a response to a fetch, which is a `delay-response` whose follower gives up at once. */
const PROTOTYPE_STEPS: readonly StepKind[] = [
  "write",
  "fetch",
  "alter-isr",
  "resume",
  "restart",
  "reconnect",
  "kill",
  "isolate",
  "delay-metadata",
  "delay-response",
  "stall",
  "elect",
];
const PROTOTYPE_FAULTS = 3;
const USUAL = { "min.insync.replicas": 2 };

/** Returns a function that gives the CPU seconds since this call. */
export function stopwatch(): () => number {
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
}

/** Returns the CPU seconds of the prototype in `folder`, which has to be in the checkout that it was written for. */
export async function timePrototype(folder: string): Promise<number> {
  const temporary = mkdtempSync(join(tmpdir(), "prototype-"));
  const outfile = join(temporary, "prototype.cjs");
  const contents = 'export { search } from "./search.ts"; export { claimOf } from "./claim.ts";';
  const stdin = { contents, resolveDir: resolve(folder) };
  await build({ stdin, outfile, bundle: true, platform: "node", logLevel: "error" });
  const { search, claimOf } = (await import(pathToFileURL(outfile).href)).default;
  rmSync(temporary, { recursive: true });
  const elapsed = stopwatch();
  const limits = { faults: PROTOTYPE_FAULTS, cpuSeconds: Number.POSITIVE_INFINITY };
  const { states } = search(claimOf({ kafka: "3.9" }), limits);
  const seconds = elapsed();
  console.log(`the prototype: ${states} states, ${seconds.toFixed(1)} s`);
  return seconds;
}

function timeText(seconds: number, ofPrototype: number | null): string {
  const ratio =
    ofPrototype === null ? "" : `, ${(seconds / ofPrototype).toFixed(2)} of the prototype's`;
  return `${seconds.toFixed(1)} s${ratio}`;
}

/** Kafka 3.9 with three faults and the prototype's steps. Returns true if it finds no harm. */
export function prototypeQuestion(ofPrototype: number | null): boolean {
  const { claim } = questionWith({ kafka: "3.9", ...USUAL });
  const elapsed = stopwatch();
  const partition = new SmallPartition(claim);
  const { parts } = partition;
  const fetchAgain = parts.replicas.input({ kind: "next-fetch" });
  const loseResponses = (state: State): void => {
    for (const broker of claim.replicas) {
      if (parts.summaryIn(state, broker).hasDelayed) parts.toReplica(state, broker, fetchAgain);
    }
  };
  let states = 0;
  let isRight = true;
  for (let faults = 0; faults <= PROTOTYPE_FAULTS; faults++) {
    const search = new ReducedSearch(partition, {
      ...boundOf(partition, "none", faults),
      allows: ({ step }) => PROTOTYPE_STEPS.includes(step.kind),
      reduce: loseResponses,
    });
    for (const { kind } of search.run()) isRight &&= kind !== "harm";
    states += search.states;
  }
  const time = timeText(elapsed(), ofPrototype);
  console.log(`${isRight ? "right" : "WRONG"} prototype-question: ${states} states, ${time}`);
  return isRight;
}

/** Kafka 4.4 with four faults. Returns true if it finds a known bug, and then exhausts the bound. */
export function fourFaults(cwd: string, ofPrototype: number | null): boolean {
  const elapsed = stopwatch();
  const answer = explore({ kafka: "4.4", faults: 4, cwd }).answers[0] as Answer;
  const { rows, states } = answer;
  const [first] = rows;
  const isRight = first?.exhausted === 4 && first.counterexamples.some(isKnownBug);
  const megabytes = Math.round(process.resourceUsage().maxRSS / 1024);
  const time = timeText(elapsed(), ofPrototype);
  console.log(
    `${isRight ? "right" : "WRONG"} four-faults: ${states} states, ${time}, ${megabytes} MB`,
  );
  for (const sentence of first ? rowSentences(first, answer) : []) console.log(`  ${sentence}`);
  return isRight;
}
