/**
 * Numbers a trial's inputs, and derives each one from its number alone. A twin can therefore deliver the
 * same inputs, some of them, or all of them in another order, whatever else differs.
 */
import { type Micros, RandomStream } from "../sim/index.ts";
import { type Filling, filled } from "./template.ts";

export interface Input {
  /** The machine that sends it. */
  readonly source: string;
  /** It starts at 1 for each source. */
  readonly number: number;
  /** The values of its `{{id}}`, `{{uuid}}` and `{{integer}}`. */
  readonly ids: readonly string[];
}

/** The inputs that a twin gets, one after the other. */
export interface Delivery {
  readonly inputs: readonly Input[];
  /** The least time between two inputs, whichever sources send them. */
  readonly gap: Micros;
  /** The earliest virtual time for each input. */
  readonly times?: readonly Micros[];
}

export class InputScript {
  readonly sent: Input[] = [];
  /** The name of the partition that the workload chose for each record. */
  readonly partitions = new Map<Input, string>();
  readonly seed: string;
  readonly #delivery: Delivery | undefined;
  readonly #counts = new Map<string, number>();
  #dueAt: Micros = 0;

  /** Without `delivery`, each source sends for as long as the load lasts. */
  constructor(seed: string, delivery?: Delivery) {
    this.seed = seed;
    this.#delivery = delivery;
  }

  /** False if the source has to wait for its turn, or has sent all of its inputs. */
  isDue(source: string, now: Micros): boolean {
    if (this.#delivery === undefined) return true;
    if (now < (this.#delivery.times?.[this.sent.length] ?? 0)) return false;
    return now >= this.#dueAt && this.#delivery.inputs[this.sent.length]?.source === source;
  }

  /** Returns the next input of a source that is due. */
  next(source: string, template: string, now: Micros): Filling & { readonly text: string } {
    const number =
      this.#delivery?.inputs[this.sent.length]?.number ?? (this.#counts.get(source) ?? 0) + 1;
    this.#counts.set(source, number);
    this.#dueAt = now + (this.#delivery?.gap ?? 0);
    const random = new RandomStream(`inputs/${source}/${number}`, this.seed);
    const names = ["id", "uuid", "integer"].filter((name) =>
      new RegExp(`\\{\\{\\s*${name}\\s*\\}\\}`).test(template),
    );
    // An ID has one value throughout a template, so extra lines reveal it.
    const extended = [template, ...names.map((name) => `{{${name}}}`)].join("\n");
    const lines = filled(extended, { random, number }).split("\n");
    this.sent.push({ source, number, ids: lines.splice(lines.length - names.length) });
    return { random, number, text: lines.join("\n") };
  }

  /** Records the partition of the latest input. */
  placed(partition: string): void {
    this.partitions.set(this.sent.at(-1) as Input, partition);
  }
}
