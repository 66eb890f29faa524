/** Delta encoding for integer columns, which keeps their JSON short and easy to compress. */
import { shortValue } from "../../../util/long-values.ts";
import { getOrCreate } from "../../../util/maps.ts";

/** Collects integers. `values` holds the deltas that go into the recording. */
export class DeltaColumn {
  readonly values: number[] = [];
  #last = 0;

  push(value: number): void {
    this.values.push(value - this.#last);
    this.#last = value;
  }
}

/** Decodes a delta column. */
export function fromDeltas(deltas: readonly number[]): Float64Array {
  const values = new Float64Array(deltas.length);
  let last = 0;
  for (let i = 0; i < deltas.length; i++) values[i] = last += deltas[i] as number;
  return values;
}

/** Interns strings, numbering them in order of first use. It keeps only the start of a long one. */
export class StringTable {
  readonly strings: string[] = [];
  readonly #positions = new Map<string, number>();

  /** Returns the string's index, or -1 for null. */
  position(text: string | null): number {
    if (text === null) return -1;
    const short = shortValue(text);
    return getOrCreate(this.#positions, short, () => this.strings.push(short) - 1);
  }
}
