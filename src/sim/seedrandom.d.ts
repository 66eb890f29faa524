// Types for xor128. The package's own types cover only its main entry, which imports Node's crypto.
declare module "seedrandom/lib/xor128.js" {
  interface Xor128 {
    (): number;
    int32(): number;
  }
  export default function xor128(seed: string | number): Xor128;
}
