/** Navigates the ASN.1 values in a key store, which are encoded in DER. */

export class Der {
  /** The whole value, with its tag and length. */
  readonly encoded: Buffer;
  readonly content: Buffer;

  /** Reads the first value in `bytes`. This and all methods throw RangeError on malformed input. */
  constructor(bytes: Buffer) {
    const first = bytes.readUInt8(1);
    const [start, length] =
      first < 0x80 ? [2, first] : [2 + first - 0x80, bytes.readUIntBE(2, first - 0x80)];
    if (start + length > bytes.length) throw new RangeError("truncated value");
    this.encoded = bytes.subarray(0, start + length);
    this.content = this.encoded.subarray(start);
  }

  /** The values in a sequence, an explicit tag, or an octet string that wraps a value. */
  get children(): Der[] {
    const children: Der[] = [];
    for (let offset = 0; offset < this.content.length; ) {
      const child = new Der(this.content.subarray(offset));
      children.push(child);
      offset += child.encoded.length;
    }
    return children;
  }

  get integer(): number {
    return this.content.readUIntBE(0, this.content.length);
  }

  /** An object identifier in dotted form. */
  get oid(): string {
    const first = this.content.readUInt8(0);
    const parts = [Math.floor(first / 40), first % 40];
    let part = 0;
    for (const byte of this.content.subarray(1)) {
      part = part * 0x80 + (byte & 0x7f);
      if (byte >= 0x80) continue;
      parts.push(part);
      part = 0;
    }
    return parts.join(".");
  }

  /** Descends through the children with these indexes. */
  at(...path: readonly number[]): Der {
    return path.reduce((parent: Der, index) => {
      const child = parent.children[index];
      if (child === undefined) throw new RangeError("missing value");
      return child;
    }, this);
  }
}
