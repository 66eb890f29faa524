/** Navigates the ASN.1 values in a key store. These functions throw on malformed input. */
import forge, { type Asn1 } from "node-forge";

export function parseAsn1(bytes: Buffer): Asn1 {
  return forge.asn1.fromDer(bytes.toString("latin1"), { parseAllBytes: false });
}

export function childrenOf({ value }: Asn1): readonly Asn1[] {
  if (typeof value === "string") throw new RangeError("expected a sequence");
  return value;
}

/** Descends through the children with these indexes. */
export function childAt(root: Asn1, ...path: readonly number[]): Asn1 {
  return path.reduce((parent, index) => {
    const child = childrenOf(parent)[index];
    if (child === undefined) throw new RangeError("missing value");
    return child;
  }, root);
}

/** BER may split a string into chunks. */
export function contentOf({ value }: Asn1): Buffer {
  return typeof value === "string"
    ? Buffer.from(value, "latin1")
    : Buffer.concat(value.map(contentOf));
}
