/** Replaces private texts with the names of their variables, as in `[secret API_KEY]`. */

/** The name of each text's variable, by text. Each encoding of a value is a text of its own. */
export type MaskedTexts = ReadonlyMap<string, string>;

/** `split` puts the masks at the odd indexes. */
export const MASK = /(\[secret [^\]]+\])/;
/** Node prints only the start of a long Buffer. */
const CUT_BUFFER = /(?:[0-9a-f]{2} ){4,}(?=\.\.\. \d+ more byte)/g;
const SHORTEST_CUT = "00 00 00 00".length;

const maskOf = (name: string): string => `[secret ${name}]`;

/** A number such as `300000` is left alone inside a longer number or ID. */
function withMask(text: string, form: string, name: string): string {
  const sought = /^\d{1,9}$/.test(form)
    ? new RegExp(`(?<![0-9a-f])${form}(?![0-9a-f])`, "g")
    : form;
  return text
    .split(MASK)
    .map((part, i) => (i % 2 === 1 ? part : part.replaceAll(sought, () => maskOf(name))))
    .join("");
}

export class Masks {
  /** The longest comes first, because one text may contain another. */
  readonly #texts: readonly (readonly [form: string, name: string])[];

  constructor(texts: MaskedTexts) {
    this.#texts = [...texts].sort(([a], [b]) => b.length - a.length);
  }

  apply(text: string): string {
    if (this.#texts.length === 0) return text;
    const masked = this.#texts.reduce(
      (rest, [form, name]) => (rest.includes(form) ? withMask(rest, form, name) : rest),
      text,
    );
    return masked.includes(" more byte")
      ? masked.replace(CUT_BUFFER, (hex) => this.#withMaskedEnd(hex))
      : masked;
  }

  #withMaskedEnd(hex: string): string {
    for (let at = 0; at < hex.length - SHORTEST_CUT; at += 3) {
      const [, name] = this.#texts.find(([form]) => form.startsWith(hex.slice(at))) ?? [];
      if (name !== undefined) return `${hex.slice(0, at)}${maskOf(name)} `;
    }
    return hex;
  }
}

/** Masks texts, and keeps their originals in memory. */
export class ReversibleMasks {
  /** By masked text. */
  readonly originals = new Map<string, string>();
  readonly #masks: Masks;

  constructor(masks: Masks) {
    this.#masks = masks;
  }

  mask(original: string): string {
    let text = this.#masks.apply(original);
    if (text === original) return text;
    // Two encodings of a value have the same mask, but their texts must stay distinct.
    while ((this.originals.get(text) ?? original) !== original) text += " ";
    this.originals.set(text, original);
    return text;
  }

  restore(text: string): string {
    return this.originals.get(text) ?? text;
  }
}
