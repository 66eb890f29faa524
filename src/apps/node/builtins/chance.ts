/** `node:crypto` of an application: its random numbers come from the simulation, its digests are Node's. */
import type { RandomStream } from "../../../sim/index.ts";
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

/** The `crypto` of browsers, too. */
export function webCryptoOf(of: Surroundings, random: RandomBytes): object {
  const subtle = subtleOf(of, (view) => random.fill(view));
  return { getRandomValues: random.fill, randomUUID: random.uuid, subtle };
}

export function cryptoOf(of: Surroundings, random: RandomBytes): object {
  const { realm } = of;
  // Node takes its time to load it, and most trials have no application.
  const crypto = process.getBuiltinModule("node:crypto");
  /** With a callback it is called in the next tick, as if the work had been done elsewhere. */
  const answer = <T>(value: T, done: Done<T> | undefined): T | undefined => {
    if (done === undefined) return value;
    realm.nextTick(done as (...words: unknown[]) => void, [null, value]);
    return undefined;
  };
  const lastOf = (words: readonly unknown[]) => {
    const last = words.at(-1);
    return typeof last === "function" ? (last as Done<unknown>) : undefined;
  };
  /** Of the synchronous function, with the callback that the other one takes. */
  const later =
    (work: (...words: never[]) => unknown) =>
    (...words: unknown[]) =>
      answer(work(...(words.slice(0, -1) as never[])), lastOf(words));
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
    randomFill: (view: Buffer, ...words: unknown[]) => answer(random.fill(view), lastOf(words)),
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
