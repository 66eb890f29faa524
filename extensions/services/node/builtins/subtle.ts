/**
 * `crypto.subtle`, with the keys and algorithms needed for tokens and signatures, built on Node's
 * crypto.
 */
import type * as Crypto from "node:crypto";
import { pbkdf2Sync } from "../../login.ts";
import type { Surroundings } from "./net.ts";

interface Algorithm {
  readonly name: string;
  readonly hash?: string | { readonly name: string };
  readonly iv?: Uint8Array;
  readonly additionalData?: Uint8Array;
  readonly tagLength?: number;
  readonly saltLength?: number;
  readonly salt?: Uint8Array;
  readonly info?: Uint8Array;
  readonly iterations?: number;
  readonly length?: number;
  readonly namedCurve?: string;
}

type Named = string | Algorithm;

/** Mirrors `CryptoKey`. */
interface Key {
  readonly type: string;
  readonly extractable: boolean;
  readonly algorithm: Algorithm;
  readonly usages: readonly string[];
  readonly own: Crypto.KeyObject;
}

const TAG_BYTES = 16;
const CALLS = [
  "digest",
  "importKey",
  "exportKey",
  "generateKey",
  "sign",
  "verify",
  "encrypt",
  "decrypt",
  "deriveBits",
  "deriveKey",
] as const;

function algorithmOf(named: Named): Algorithm {
  return typeof named === "string" ? { name: named } : named;
}

function hashOf({ hash = "SHA-256" }: Algorithm): string {
  return (typeof hash === "string" ? hash : hash.name).replace("-", "").toLowerCase();
}

function bytesOf(data: ArrayBuffer | ArrayBufferView): Buffer {
  return ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data);
}

function bufferOf(bytes: Buffer): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}

type Fill = (view: Buffer) => Buffer;
type Work = (...args: never[]) => unknown;

function keyOf(own: Crypto.KeyObject, named: Named, extractable: boolean, usages: string[]): Key {
  return { type: own.type, extractable, algorithm: algorithmOf(named), usages, own };
}

/** The synchronous implementations, which the caller wraps in promises. */
function keysOf(crypto: typeof Crypto, fill: Fill): { readonly [name: string]: Work } {
  const imported = (format: string, data: unknown) => {
    if (format === "raw") return crypto.createSecretKey(bytesOf(data as ArrayBufferView));
    if (format === "jwk") {
      const jwk = data as Crypto.JsonWebKey;
      if (jwk.kty === "oct") return crypto.createSecretKey(Buffer.from(jwk.k ?? "", "base64url"));
      const make = jwk.d === undefined ? crypto.createPublicKey : crypto.createPrivateKey;
      return make({ key: jwk, format: "jwk" });
    }
    const der = { key: bytesOf(data as ArrayBufferView), format: "der" } as const;
    return format === "pkcs8"
      ? crypto.createPrivateKey({ ...der, type: "pkcs8" })
      : crypto.createPublicKey({ ...der, type: "spki" });
  };
  const derive = (named: Named, { own }: Key, bits: number) => {
    const all = algorithmOf(named);
    const { name, salt = new Uint8Array(), info = new Uint8Array(), iterations = 1 } = all;
    const secret = own.export();
    return name === "PBKDF2"
      ? pbkdf2Sync(secret, salt, iterations, bits / 8, hashOf(all))
      : Buffer.from(crypto.hkdfSync(hashOf(all), secret, salt, info, bits / 8));
  };
  return {
    importKey: (
      format: string,
      data: unknown,
      named: Named,
      extractable: boolean,
      usages: string[],
    ) => keyOf(imported(format, data), named, extractable, usages),
    exportKey(format: string, { own }: Key) {
      if (format === "jwk") return own.export({ format: "jwk" });
      if (format === "raw") return bufferOf(own.export());
      return bufferOf(own.export({ format: "der", type: format as "pkcs8" }) as Buffer);
    },
    generateKey(named: Named, extractable: boolean, usages: string[]) {
      const { length = 256 } = algorithmOf(named);
      const own = crypto.createSecretKey(fill(Buffer.alloc(length / 8)));
      return keyOf(own, named, extractable, usages);
    },
    deriveBits: (named: Named, key: Key, bits: number) => bufferOf(derive(named, key, bits)),
    deriveKey(named: Named, key: Key, target: Named, extractable: boolean, usages: string[]) {
      const secret = derive(named, key, algorithmOf(target).length ?? 256);
      return keyOf(crypto.createSecretKey(secret), target, extractable, usages);
    },
  };
}

function signaturesOf(crypto: typeof Crypto): { readonly [name: string]: Work } {
  const signing = ({ algorithm, own }: Key, named: Named) => {
    const { name, saltLength } = { ...algorithm, ...algorithmOf(named) };
    if (name === "ECDSA") return { key: own, dsaEncoding: "ieee-p1363" as const };
    const padding = crypto.constants.RSA_PKCS1_PSS_PADDING;
    return name === "RSA-PSS" ? { key: own, padding, saltLength } : own;
  };
  const digestFor = (key: Key, named: Named) => {
    const all = { ...key.algorithm, ...algorithmOf(named) };
    return all.name === "Ed25519" ? null : hashOf(all);
  };
  const hmac = (key: Key, data: ArrayBufferView) =>
    crypto.createHmac(hashOf(key.algorithm), key.own).update(bytesOf(data)).digest();
  const digest = (hash: string, data: ArrayBufferView) =>
    crypto
      .createHash(hashOf({ name: "", hash }))
      .update(bytesOf(data))
      .digest();
  return {
    digest: (named: Named, data: ArrayBufferView) =>
      bufferOf(digest(algorithmOf(named).name, data)),
    sign: (named: Named, key: Key, data: ArrayBufferView) =>
      bufferOf(
        algorithmOf(named).name === "HMAC"
          ? hmac(key, data)
          : crypto.sign(digestFor(key, named), bytesOf(data), signing(key, named)),
      ),
    verify(named: Named, key: Key, signature: ArrayBufferView, data: ArrayBufferView) {
      if (algorithmOf(named).name === "HMAC") return hmac(key, data).equals(bytesOf(signature));
      const how = signing(key, named);
      return crypto.verify(digestFor(key, named), bytesOf(data), how, bytesOf(signature));
    },
  };
}

function ciphersOf(crypto: typeof Crypto): { readonly [name: string]: Work } {
  const cipher = (named: Named, { own }: Key) => {
    const { name, iv = new Uint8Array(12), additionalData } = algorithmOf(named);
    const bits = (own.symmetricKeySize ?? 32) * 8;
    const kind = `aes-${bits}-${name.slice(4).toLowerCase()}` as Crypto.CipherGCMTypes;
    return { kind, iv, additionalData, isGcm: name === "AES-GCM" };
  };
  return {
    encrypt(named: Named, key: Key, data: ArrayBufferView) {
      const { kind, iv, additionalData, isGcm } = cipher(named, key);
      const own = crypto.createCipheriv(kind, key.own, iv);
      if (additionalData !== undefined) own.setAAD(additionalData);
      const text = [own.update(bytesOf(data)), own.final()];
      return bufferOf(Buffer.concat(isGcm ? [...text, own.getAuthTag()] : text));
    },
    decrypt(named: Named, key: Key, data: ArrayBufferView) {
      const { kind, iv, additionalData, isGcm } = cipher(named, key);
      const own = crypto.createDecipheriv(kind, key.own, iv);
      const bytes = bytesOf(data);
      if (!isGcm) return bufferOf(Buffer.concat([own.update(bytes), own.final()]));
      if (additionalData !== undefined) own.setAAD(additionalData);
      own.setAuthTag(bytes.subarray(-TAG_BYTES));
      return bufferOf(Buffer.concat([own.update(bytes.subarray(0, -TAG_BYTES)), own.final()]));
    },
  };
}

export function subtleOf({ realm }: Surroundings, fill: Fill): object {
  // Created lazily, because Node's crypto is slow to load and most applications never use this.
  let known: { readonly [name: string]: Work } | null = null;
  const work = (name: string) => {
    if (known === null) {
      const crypto = process.getBuiltinModule("node:crypto");
      known = { ...keysOf(crypto, fill), ...signaturesOf(crypto), ...ciphersOf(crypto) };
    }
    return known[name] as Work;
  };
  const calls = CALLS.map((name) => {
    const later = (...args: never[]) =>
      new realm.global.Promise((done) => done(work(name)(...args)));
    return [name, later] as const;
  });
  return Object.fromEntries(calls);
}
