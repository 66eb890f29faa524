/**
 * A trial's secret values. They are revealed only on their way into an application, and are masked in
 * what comes out of it, so nothing that a trial records has them.
 */
import {
  formatReference,
  replaceReferences,
} from "../../../src/scenario/applications/secret-references.ts";
import { type MaskedTexts, Masks, ReversibleMasks } from "./masks.ts";

export interface SecretValues {
  /** By reference. */
  readonly values: ReadonlyMap<string, string>;
  readonly masked: MaskedTexts;
  /** The texts that not even checks get to see. */
  readonly credentials?: MaskedTexts;
  /** By variable: every form of its value, including those that are not masked. */
  readonly forms?: ReadonlyMap<string, readonly string[]>;
  /** A request for the values that could not be read, or null. */
  readonly lack: string | null;
}

const escapedForJson = (text: string): string => JSON.stringify(text).slice(1, -1);

export class Secrets {
  readonly hasMasks: boolean;
  /** Masks the bytes of Kafka records. */
  readonly records: ReversibleMasks;
  /** Masks HTTP traffic and Redis commands. */
  readonly traffic: ReversibleMasks;
  /** Masks the IDs in Kafka's requests. Null if there is nothing to mask. */
  readonly ids: ReversibleMasks | null;
  readonly #values: SecretValues["values"];
  readonly #forms: SecretValues["forms"];
  readonly #masks: Masks;
  readonly #credentials: Masks;

  constructor({ values, masked, credentials = masked, forms }: SecretValues) {
    this.#values = values;
    this.#forms = forms;
    this.#masks = new Masks(masked);
    this.#credentials = new Masks(credentials);
    this.hasMasks = masked.size > 0;
    this.records = new ReversibleMasks(this.#masks);
    this.traffic = new ReversibleMasks(this.#masks);
    this.ids = this.hasMasks ? new ReversibleMasks(this.#masks) : null;
  }

  reveal<T>(value: T): T {
    return replaceReferences(value, (one) => this.#values.get(formatReference(one)) ?? "");
  }

  revealInJson(text: string): string {
    return replaceReferences(text, (one) => escapedForJson(this.reveal(formatReference(one))));
  }

  mask(text: string): string {
    return this.#masks.apply(text);
  }

  maskCredentials(text: string): string {
    return this.#credentials.apply(text);
  }

  /** Returns a text of the recorded `traffic` as checks see it. */
  forChecks(recorded: string): string {
    return this.maskCredentials(this.traffic.restore(recorded));
  }

  /** Returns what a mask may stand for in this trial. */
  textsBehind(mask: string): readonly string[] {
    return this.#forms?.get(mask.split(/[ \]]/)[1] ?? "") ?? [];
  }
}
