/** Runs the collected tests, and repeats each run with the planted bugs that would have changed it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { actAsVariant, WITH_VARIANT } from "./as-variant.ts";
import { ASSERTED, type Asserted, TESTS } from "./collect.ts";
import { switches } from "./switches.ts";
import { cpuSeconds, timed } from "./timed.ts";

export interface SearchOptions {
  readonly names: readonly string[];
  readonly seconds: number;
  readonly seed: number | undefined;
  readonly byHarm: boolean;
  /** A part of the names of the tests to run. */
  readonly test: string;
}

export interface BugResult {
  readonly name: string;
  changedRuns: number;
  /** The CPU time of the search, had this been the only bug. */
  seconds: number;
  caught: { readonly seconds: number; readonly test: string; readonly message: string } | null;
}

interface Claim extends Asserted {
  readonly test: string;
}

/** A planted bug shifts the timing, and so can run into one of Kafka's own by chance. */
const REFUTES_NOTHING = /^known bug|is inconclusive|was not evaluated|only in part|tested nothing/;

/** Returns the message with which one run fails, or null. A discarded run is not replaced. */
function failureOf(property: fc.IProperty<unknown>, seed: number, run: number): string | null {
  const only = { seed, path: String(run), numRuns: 1, maxSkipsPerRun: 0, endOnFailure: true };
  const { counterexample, errorInstance } = fc.check(property, only);
  if (counterexample === null) return null;
  const [message] = String(errorInstance).split("\n");
  const isKnownBug = /^ +Bug report /m.test(fc.stringify(counterexample));
  return `${isKnownBug ? "known bug: " : ""}${message}`;
}

/** A test throws here if it expects `fc.assert` to fail. It then has no claim. */
async function collect(test: () => unknown): Promise<void> {
  try {
    await test();
  } catch {
    ASSERTED.length = 0;
  }
}

class Search {
  readonly results: BugResult[];
  readonly #options: SearchOptions;
  readonly #store: string;

  constructor(options: SearchOptions, store: string) {
    this.#options = options;
    this.#store = store;
    this.results = options.names.map((name) => ({
      name,
      changedRuns: 0,
      seconds: 0,
      caught: null,
    }));
  }

  get #alive(): BugResult[] {
    const limit = this.#options.seconds;
    return this.results.filter(({ caught, seconds }) => caught === null && seconds < limit);
  }

  async run(): Promise<void> {
    const claims: Claim[] = [];
    for (const { name, run } of TESTS) {
      if (this.#alive.length === 0 || !name.includes(this.#options.test)) continue;
      const before = cpuSeconds();
      await collect(run);
      for (const bug of this.#alive) bug.seconds += cpuSeconds() - before;
      const shift = 1_000 * (this.#options.seed ?? 0);
      const own = ASSERTED.splice(0).map((claim) => ({
        ...claim,
        test: name,
        seed: claim.seed + shift,
      }));
      for (const claim of own) this.#test(claim);
      claims.push(...own);
    }
    for (let round = 1; this.#alive.length > 0; round++)
      for (const claim of claims) this.#test({ ...claim, seed: claim.seed + 100 * round });
  }

  #test(claim: Claim): void {
    for (let run = 0; run < claim.numRuns && this.#alive.length > 0; run++) {
      switches.changing.clear();
      const usual = timed(() => failureOf(claim.property, claim.seed, run));
      const changing = new Set(switches.changing);
      if (usual.result !== null)
        console.log(`"${claim.test}" fails without a bug (${claim.seed}, ${run}): ${usual.result}`);
      for (const bug of this.#alive) {
        const property = this.#judging(claim);
        if (property === undefined || usual.result !== null || !changing.has(bug.name)) {
          bug.seconds += usual.seconds;
          continue;
        }
        switches.active = bug.name;
        const { result: message, seconds } = timed(() => failureOf(property, claim.seed, run));
        switches.active = null;
        bug.changedRuns++;
        bug.seconds += seconds;
        if (message !== null && !REFUTES_NOTHING.test(message))
          bug.caught = { seconds: bug.seconds, test: claim.test, message };
      }
    }
  }

  /** Only a property of whole trials has clients that can be harmed. */
  #judging({ property }: Claim): Claim["property"] | undefined {
    if (!this.#options.byHarm) return property;
    return WITH_VARIANT.get(property)?.(this.#store) as Claim["property"] | undefined;
  }
}

export async function search(options: SearchOptions): Promise<BugResult[]> {
  const store = mkdtempSync(join(tmpdir(), "planted-"));
  // The properties save their counterexamples below the temporary folder.
  process.env["TMPDIR"] = store;
  fc.configureGlobal({ seed: 1 });
  if (options.byHarm) actAsVariant();
  try {
    const search = new Search(options, store);
    await search.run();
    return search.results;
  } finally {
    rmSync(store, { recursive: true });
  }
}
