/** Calls one of a user's functions, and rejects exceptions, impossible results and nondeterminism. */
import type { DecisionName, Possible } from "../../model/variants/custom/adapter.ts";
import { DECISION_NAMES } from "../../model/variants/custom/adapters.ts";
import type { Decision } from "../../model/variants/custom/decisions.ts";
import { type LocatedVariant, lineIn, VariantError } from "./variant.ts";

/** The first calls are repeated when the trial ends, as are the first that differed from Kafka. */
const REPEATED_CALLS = 32;

interface Call {
  readonly input: object;
  readonly kafka: () => unknown;
  readonly result: unknown;
}

const PASSES_INPUT =
  "passes another input to kafka(), which takes none and only returns Kafka's decision for the actual input";

/** Returns one for each decision that a variant replaces. */
export function checkedDecisions(located: LocatedVariant): CheckedDecision[] {
  const names = DECISION_NAMES.filter((name) => located.variant[name] !== undefined);
  return names.map((name) => new CheckedDecision(located, name));
}

export class CheckedDecision {
  readonly decision: DecisionName;
  calls = 0;
  differed = 0;
  readonly #rule: Decision<object, unknown>;
  readonly #source: string;
  readonly #kept: Call[] = [];

  constructor({ variant, file }: LocatedVariant, decision: DecisionName) {
    this.decision = decision;
    this.#rule = variant[decision] as Decision<object, unknown>;
    this.#source = file?.path ?? `variant ${variant.name}`;
  }

  /** Returns the result that takes effect. Throws VariantError. */
  decide(input: object, ofKafka: unknown, possible: Possible): unknown {
    freeze(input);
    let passesInput = false;
    const kafka = (other: unknown = input): unknown => {
      passesInput ||= other !== input;
      return ofKafka;
    };
    const call = { input, kafka, result: this.#call(input, kafka) };
    if (passesInput) throw this.#error(PASSES_INPUT, input);
    const result = call.result === ofKafka ? ofKafka : this.#effectOf(call, possible);
    this.#repeat(call);
    this.calls++;
    if (result !== ofKafka) this.differed++;
    if ((result === ofKafka ? this.calls : this.differed) <= REPEATED_CALLS) this.#kept.push(call);
    return result;
  }

  /** A clock or a counter may not show in two calls in a row. Throws VariantError. */
  repeatEarlyCalls(): void {
    for (const call of this.#kept.splice(0)) this.#repeat(call);
  }

  #repeat({ input, kafka, result }: Call): void {
    const again = this.#call(input, kafka);
    if (again === result) return;
    const results = `returned ${shown(result)} and then ${shown(again)} for the same input`;
    throw this.#error(
      `is not deterministic: it ${results}. It may not use a clock, random numbers or state`,
      input,
    );
  }

  #call(input: object, kafka: () => unknown): unknown {
    const rule = this.#rule;
    try {
      return rule(input, kafka);
    } catch (cause) {
      const error = this.#error(`threw ${String(cause)}`, input, lineIn(this.#source, cause));
      throw Object.assign(error, { cause });
    }
  }

  #effectOf({ input, result }: Call, possible: Possible): unknown {
    let expected: string;
    if ("max" in possible) {
      const { floor, max } = possible;
      const offset = typeof result === "number" ? Math.max(result, floor ?? result) : Number.NaN;
      if (Number.isInteger(offset) && offset >= (floor ?? 0) && offset <= max) return offset;
      expected = `an offset from 0 to the log end offset ${max}`;
    } else {
      if (possible.includes(result)) return result;
      expected = `one of ${possible.map(shown).join(", ")}`;
    }
    throw this.#error(`returned ${shown(result)}, but must return ${expected}`, input);
  }

  #error(problem: string, input: object, line: number | null = null): VariantError {
    const text = JSON.stringify(input, (_, value) => (value === Infinity ? "Infinity" : value));
    return new VariantError(
      this.#source,
      line,
      this.decision,
      `${problem}.\nIts input was ${text}`,
    );
  }
}

function freeze(value: object): void {
  for (const part of Array.isArray(value) ? value : Object.values(value))
    if (typeof part === "object" && part !== null) freeze(part);
  Object.freeze(value);
}

function shown(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "object" && value !== null)
    return "then" in value ? "a promise" : "an object";
  return typeof value === "string" ? `"${value}"` : String(value);
}
