/** The parts of node-forge that read key stores. It keeps bytes in strings, one for each character. */
declare module "node-forge" {
  export interface Asn1 {
    readonly value: string | readonly Asn1[];
  }
  interface Bytes {
    getBytes(): string;
  }
  interface Cipher {
    readonly output: Bytes;
    update(input: Bytes): void;
    finish(): boolean;
  }
  const forge: {
    readonly asn1: {
      fromDer(bytes: string, options: { parseAllBytes: boolean }): Asn1;
      toDer(value: Asn1): Bytes;
      derToOid(bytes: string): string;
    };
    readonly oids: { readonly [oid: string]: string };
    readonly pbe: { getCipher(oid: string, parameters: Asn1, password: string): Cipher };
    readonly util: { createBuffer(bytes: string): Bytes; encodeUtf8(text: string): string };
  };
  export default forge;
}
