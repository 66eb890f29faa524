/** Adds a producer's padding to its records. */
import { encodeUtf8 } from "../model/clients/serializers.ts";
import { type Bytes, IMPLIED_PADDING, PADDING_HEADER } from "../protocol/records.ts";

/**
 * With `value`, each record has its own copy. With `header`, all share one. So they do with `implied`, but their
 * batches have the checksums of padded values, and must never be encoded.
 */
export type PaddingPlace = "value" | "header" | "implied";

export type Header = readonly [name: string, value: Bytes];

export class Padding {
  /** What follows each value. */
  readonly suffix: string;
  /** The headers of a record that has none of its own. All such records share the list. */
  readonly #headers: readonly Header[];

  constructor(bytes: number, place: PaddingPlace) {
    const text = "x".repeat(bytes);
    this.suffix = place === "value" ? text : "";
    this.#headers =
      place === "value" ? [] : [[place === "header" ? PADDING_HEADER : IMPLIED_PADDING, text]];
  }

  /** Returns a record's own headers, followed by the padding's. */
  after(own: { readonly [name: string]: string } | undefined): readonly Header[] {
    if (own === undefined) return this.#headers;
    const encoded = Object.entries(own).map(([name, text]): Header => [name, encodeUtf8(text)]);
    return [...encoded, ...this.#headers];
  }
}

/** Returns a record with another value and, unless that is longer, the same size. */
export function withValue<Padded extends { value: string; headers?: readonly Header[] }>(
  record: Padded,
  value: string,
  bytesOfValue: number,
): Padded {
  const { headers = [] } = record;
  const [name, padding = ""] = headers.at(-1) ?? [];
  const padded = { ...record, value: value.padEnd(bytesOfValue, "x") };
  if (name !== IMPLIED_PADDING) return padded;
  const rest = padding.slice(padded.value.length - bytesOfValue);
  return { ...padded, headers: headers.with(-1, [name, rest]) };
}
