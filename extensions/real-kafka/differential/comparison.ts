/** Sends the same steps to both sides and shrinks any difference to the steps that it needs. */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import { type ReplacedByVariant, replacedBy } from "../../../src/model/variants/registry.ts";
import { RandomStream } from "../../../src/sim/index.ts";
import { type Difference, differingFields, kindOf } from "./difference.ts";
import type { KafkaSide } from "./kafka-side.ts";
import { type KnownDifference, knownAs } from "./known.ts";
import {
  type Drawn,
  type ModelSide,
  type RandomStep,
  type Setup,
  type Subject,
  spell,
} from "./subject.ts";

/** Steps per run. Both sides are reset between runs. */
const RUN_STEPS = 200;
/** How many runs Kafka's side may lag behind. */
const AHEAD = 64;

export interface Comparing {
  readonly subject: Subject;
  readonly release: string;
  readonly config: Partial<BrokerConfig>;
  readonly seed: string;
  readonly steps: number;
  /** A known-wrong variant of the model, which should produce a difference. */
  readonly variant: string | null;
  /** Continue after the first difference and report one of each kind. */
  readonly all: boolean;
}

export interface ReportedStep {
  readonly text: string;
  readonly strange: boolean;
  /** The response of both sides. For the last step, the model's response. */
  readonly answer: string;
}

export interface Found {
  readonly difference: Difference;
  readonly story: readonly ReportedStep[];
  /** Total steps run before it was found. */
  readonly after: number;
  readonly runs: number;
}

export interface Outcome {
  /** The number of steps on which both sides agreed. */
  readonly agreed: number;
  readonly known: readonly { readonly difference: KnownDifference; readonly runs: number }[];
  readonly found: readonly Found[];
}

interface Run {
  readonly setup: Setup;
  readonly steps: readonly Drawn<RandomStep, ModelSide>[];
}

/** The first run in which a kind of difference was found. */
interface Kind {
  readonly run: Run;
  readonly difference: Difference;
  readonly after: number;
  readonly runs: number;
}

interface Attempt {
  readonly taken: Promise<unknown>;
  /** The number of steps compared, and the first difference. */
  readonly outcome: Promise<{ readonly agreed: number; readonly difference: Difference | null }>;
}

export class RandomComparison {
  readonly #options: Comparing;
  readonly #runSteps: number;
  readonly #kafka: KafkaSide;
  readonly #variant: ReplacedByVariant;

  constructor(options: Comparing, kafka: KafkaSide) {
    this.#options = options;
    this.#runSteps = options.subject.runSteps ?? RUN_STEPS;
    this.#kafka = kafka;
    this.#variant = replacedBy(options.variant);
  }

  async run(): Promise<Outcome> {
    const { steps, all, subject, release } = this.#options;
    const known = new Map<KnownDifference, number>();
    const found = new Map<string, Kind>();
    let agreed = 0;
    const record = (run: Run, outcome: Awaited<Attempt["outcome"]>) => {
      if (found.size > 0 && !all) return;
      agreed += outcome.agreed;
      const { difference } = outcome;
      if (difference === null) return;
      const excuse = knownAs(difference, subject.name, release);
      if (excuse !== null) {
        known.set(excuse, (known.get(excuse) ?? 0) + 1);
        return;
      }
      const kind = kindOf(difference);
      const first = found.get(kind) ?? { run, difference, after: agreed + 1, runs: 0 };
      found.set(kind, { ...first, runs: first.runs + 1 });
    };
    for (let number = 0; agreed < steps && (all || found.size === 0); ) {
      const pending: (() => Promise<void>)[] = [];
      // Start with few runs in flight, because most differences appear immediately.
      const ahead = Math.min(AHEAD, number + 2);
      for (; pending.length < ahead && agreed + pending.length * this.#runSteps < steps; number++) {
        const run = this.#draw(number);
        const { taken, outcome } = this.#attempt(run);
        pending.push(async () => record(run, await outcome));
        await taken;
      }
      for (const one of pending) await one();
    }
    const shrunk: Found[] = [];
    for (const [kind, { after, runs, ...first }] of found) {
      shrunk.push({ ...(await this.#shrink(first, kind)), after, runs });
    }
    const excused = [...known].map(([difference, runs]) => ({ difference, runs }));
    return { agreed, known: excused, found: shrunk };
  }

  #draw(number: number): Run {
    const { subject, release, seed } = this.#options;
    const random = new RandomStream(`${subject.name}/${number}`, seed);
    const setup = subject.setup(random, release);
    const draws = { random, setup, strange: random.chance(1, 4) };
    return { setup, steps: Array.from({ length: this.#runSteps }, () => subject.draw(draws)) };
  }

  #attempt({ setup, steps }: Run): Attempt {
    const { subject, config } = this.#options;
    const model = subject.open(setup, config, this.#variant);
    const lines = [spell({ kind: "run", ...setup })];
    const taken: { readonly step: RandomStep; readonly answer: string; readonly state: string }[] =
      [];
    for (const drawn of steps) {
      const step = drawn.on(model);
      const answer = responseOf(model, step);
      // Stop comparing once the outcome depends on randomness.
      if (model.isOpen) break;
      const state = answer === "fault" ? "" : model.state();
      taken.push({ step, answer, state });
      lines.push(`${spell(step)}\t${answer}\t${state}`);
      if (answer === "fault") break;
    }
    const sent = this.#kafka.send(lines);
    const outcome = sent.response.then((line) => {
      if (line === "same") return { agreed: taken.length, difference: null };
      const [number = "0", answer = "", state = ""] = line.split("\t");
      const at = Number(number);
      const { step, ...ours } = taken[at] as (typeof taken)[number];
      const before = taken[at - 1]?.state ?? "";
      const fields = answer === "fault" ? [] : differingFields(ours.state, state);
      const kafka = { answer, state };
      return { agreed: at, difference: { setup, at, step, before, model: ours, kafka, fields } };
    });
    return { taken: sent.taken, outcome };
  }

  /** Removes steps while a difference of the same kind remains. */
  async #shrink(
    { run, difference: first }: Pick<Kind, "run" | "difference">,
    kind: string,
  ): Promise<Pick<Found, "difference" | "story">> {
    const { setup } = run;
    const tried = async (steps: Run["steps"]) => {
      const { difference } = await this.#attempt({ setup, steps }).outcome;
      return difference !== null && kindOf(difference) === kind ? difference : null;
    };
    let best = run.steps.slice(0, first.at + 1);
    let found = first;
    for (let size = Math.ceil(best.length / 2), again = true; again; ) {
      again = false;
      for (let at = 0; at < best.length; ) {
        const fewer = [...best.slice(0, at), ...best.slice(at + size)];
        const difference = await tried(fewer);
        if (difference === null) at += size;
        else {
          found = difference;
          best = fewer.slice(0, difference.at + 1);
          again = true;
        }
      }
      if (size > 1) {
        size = Math.ceil(size / 2);
        again = true;
      }
    }
    return { difference: found, story: this.#describeSteps({ setup, steps: best }) };
  }

  #describeSteps({ setup, steps }: Run): ReportedStep[] {
    const { subject, config } = this.#options;
    const model = subject.open(setup, config, this.#variant);
    return steps.map((drawn) => {
      const step = drawn.on(model);
      return { text: spell(step), strange: step.strange === true, answer: responseOf(model, step) };
    });
  }
}

/** An exception in the model becomes its response, which never matches Kafka's. */
function responseOf(model: ModelSide, step: RandomStep): string {
  try {
    return model.decide(step);
  } catch (error) {
    return `internal error: ${(error as Error).message}`.replaceAll(/\s+/g, " ");
  }
}
