/**
 * Named random streams derived from one seed, using seedrandom's xor128 (2 ns per value, 0.8 µs per
 * stream).
 *
 * Each purpose has a separate stream, so consuming an extra value in one place affects no other.
 * The interface uses only integers. A choice with one option consumes no randomness. Seeds are
 * hashed first, so that consecutive seeds give unrelated streams.
 */
import xor128 from "seedrandom/lib/xor128.js";
import { hashString } from "./hash.ts";

interface Generator {
  int32(): number;
}

function generatorOf(name: string, seed: string): Generator {
  const low = hashString(name, hashString(seed, 1));
  const high = hashString(name, hashString(seed, 2));
  return xor128(`${low}/${high}`) as unknown as Generator;
}

/** A named sequence of random values that follows from the seed. */
export class RandomStream {
  readonly name: string;
  #generator: Generator;

  constructor(name: string, seed: string) {
    this.name = name;
    this.#generator = generatorOf(name, seed);
  }

  /** Continues with the values that this stream has under another seed. */
  reseed(seed: string): void {
    this.#generator = generatorOf(this.name, seed);
  }

  /** 32 random bits, signed. */
  bits(): number {
    return this.#generator.int32();
  }

  /**
   * Returns an integer in [0, bound), for bounds from 1 to 2^32. A bound of 1 consumes no
   * randomness.
   */
  below(bound: number): number {
    if (bound <= 1) return 0;
    const draw = this.#generator.int32() >>> 0;
    // Exact while bound * 2^32 < 2^53; beyond that the remainder is good enough (bias below 2^-11).
    if (bound <= 2097152) return Math.floor((draw * bound) / 4294967296);
    return draw % bound;
  }

  /** An integer in [low, high], both included. */
  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /** True with probability `numerator / denominator`. A certain outcome consumes no randomness. */
  chance(numerator: number, denominator: number): boolean {
    if (numerator <= 0) return false;
    if (numerator >= denominator) return true;
    return this.below(denominator) < numerator;
  }

  /** One element; throws on an empty list. */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0)
      throw new RangeError(`cannot pick from an empty list (stream ${this.name})`);
    return items[this.below(items.length)] as T;
  }

  /** A shuffled copy (Fisher-Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const copy = items.slice();
    for (let i = copy.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      const held = copy[i] as T;
      copy[i] = copy[j] as T;
      copy[j] = held;
    }
    return copy;
  }

  /** `count` distinct elements, in random order. */
  sample<T>(items: readonly T[], count: number): T[] {
    return this.shuffle(items).slice(0, count);
  }
}

/** Forks streams by name; the same name gives the same stream object. */
export class RandomStreams {
  readonly seed: string;
  readonly #streams = new Map<string, RandomStream>();
  /** The seeds that replace it for the names with a prefix. A later entry wins. */
  readonly #branches: { readonly prefix: string; readonly seed: string }[] = [];

  constructor(seed: string) {
    this.seed = seed;
  }

  /**
   * From now on, every stream whose name starts with `prefix` yields other values, which follow from the seed
   * and from `number`.
   */
  branch(number: number, prefix = ""): void {
    const seed = `${this.seed}/branch ${number}`;
    this.#branches.push({ prefix, seed });
    for (const [name, stream] of this.#streams) if (name.startsWith(prefix)) stream.reseed(seed);
  }

  stream(name: string): RandomStream {
    let stream = this.#streams.get(name);
    if (stream === undefined) {
      const branch = this.#branches.findLast(({ prefix }) => name.startsWith(prefix));
      stream = new RandomStream(name, branch?.seed ?? this.seed);
      this.#streams.set(name, stream);
    }
    return stream;
  }
}
