/** `node:crypto` with randomness from the simulation. Hashes use Node's implementation. */
import type { RandomStream } from "../../../../src/sim/index.ts";
import { pbkdf2Sync } from "../../login.ts";
import type { Surroundings } from "./net.ts";
import { subtleOf } from "./subtle.ts";

type Done<T> = (error: null, value: T) => void;

export interface RandomBytes {
  fill<T extends ArrayBufferView>(view: T): T;
  uuid(): string;
}

export function randomBytesOf(random: RandomStream): RandomBytes {
  const fill = <T extends ArrayBufferView>(view: T): T => {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    for (let i = 0; i < bytes.length; i++) bytes[i] = random.below(256);
    return view;
  };
  return {
    fill,
    uuid() {
      const bytes = fill(new Uint8Array(16));
      bytes[6] = ((bytes[6] as number) & 15) | 64;
      bytes[8] = ((bytes[8] as number) & 63) | 128;
      const hex = Buffer.from(bytes).toString("hex");
      return [8, 12, 16, 20, 32]
        .map((end, i, ends) => hex.slice(i === 0 ? 0 : ends[i - 1], end))
        .join("-");
    },
  };
}

/** The Web Crypto global. */
export function webCryptoOf(of: Surroundings, random: RandomBytes): object {
  const subtle = subtleOf(of, (view) => random.fill(view));
  return { getRandomValues: random.fill, randomUUID: random.uuid, subtle };
}

export function cryptoOf(of: Surroundings, random: RandomBytes): object {
  const { realm } = of;
  // Loaded lazily, because it is slow to load and most trials have no application.
  const crypto = process.getBuiltinModule("node:crypto");
  /** Returns the value, or passes it to the callback on the next tick. */
  const answer = <T>(value: T, done: Done<T> | undefined): T | undefined => {
    if (done === undefined) return value;
    realm.nextTick(done as (...args: unknown[]) => void, [null, value]);
    return undefined;
  };
  const lastOf = (args: readonly unknown[]) => {
    const last = args.at(-1);
    return typeof last === "function" ? (last as Done<unknown>) : undefined;
  };
  /** Builds the callback form of a synchronous function. */
  const later =
    (work: (...args: never[]) => unknown) =>
    (...args: unknown[]) =>
      answer(work(...(args.slice(0, -1) as never[])), lastOf(args));
  const webcrypto = webCryptoOf(of, random);
  return {
    ...crypto,
    webcrypto,
    subtle: (webcrypto as { readonly subtle: object }).subtle,
    getRandomValues: random.fill,
    randomUUID: () => random.uuid(),
    randomBytes: (size: number, done?: Done<Buffer>) =>
      answer(random.fill(Buffer.alloc(size)), done),
    randomFillSync: random.fill,
    randomFill: (view: Buffer, ...args: unknown[]) => answer(random.fill(view), lastOf(args)),
    randomInt(from: number, to?: number | Done<number>, done?: Done<number>) {
      const [low, high] = typeof to === "number" ? [from, to] : [0, from];
      const four = random.fill(Buffer.alloc(6)).readUIntBE(0, 6);
      return answer(low + (four % (high - low)), typeof to === "function" ? to : done);
    },
    pbkdf2Sync,
    pbkdf2: later(pbkdf2Sync),
    scrypt: later(crypto.scryptSync),
    hkdf: later(crypto.hkdfSync),
  };
}
