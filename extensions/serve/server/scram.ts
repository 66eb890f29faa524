/** The server side of SCRAM (RFC 5802), without channel binding. */
import { createHash, createHmac, pbkdf2Sync, randomBytes, timingSafeEqual } from "node:crypto";
import type { Credential } from "../../../src/cluster/wire/index.ts";

const ITERATIONS = 4096;
const NO_BINDING = "biws";

export type Hash = "sha256" | "sha512";

/** Derives the credential that a server stores for a password. */
export function credentialFor(password: string, hash: Hash): Credential {
  const salt = randomBytes(16);
  const size = hash === "sha256" ? 32 : 64;
  const saltedPassword = pbkdf2Sync(password, salt, ITERATIONS, size, hash);
  return { iterations: ITERATIONS, salt, saltedPassword };
}

/** Handles the client-first and client-final messages. Throws if authentication fails. */
export class ScramServer {
  readonly #hash: Hash;
  readonly #credentialOf: (user: string) => Credential | undefined;
  #exchanged = "";
  #nonce = "";
  #isKnown = false;
  /** An unknown user gets a credential that cannot match, so the responses look the same. */
  #credential: Credential;

  constructor(hash: Hash, credentialOf: (user: string) => Credential | undefined) {
    this.#hash = hash;
    this.#credentialOf = credentialOf;
    const saltedPassword = randomBytes(hash === "sha256" ? 32 : 64);
    this.#credential = { iterations: ITERATIONS, salt: randomBytes(16), saltedPassword };
  }

  first(message: string): string {
    const match = /^n,(?:a=[^,]*)?,(n=([^,]*),r=([^,]+).*)$/s.exec(message);
    if (match === null) throw new Error("expected a SCRAM client-first message");
    const [, bare = "", name = "", nonce = ""] = match;
    const known = this.#credentialOf(name.replaceAll("=2C", ",").replaceAll("=3D", "="));
    this.#isKnown = known !== undefined;
    this.#credential = known ?? this.#credential;
    const { salt, iterations } = this.#credential;
    this.#nonce = nonce + randomBytes(18).toString("base64");
    const challenge = `r=${this.#nonce},s=${Buffer.from(salt).toString("base64")},i=${iterations}`;
    this.#exchanged = `${bare},${challenge}`;
    return challenge;
  }

  last(message: string): string {
    const match = /^(c=([^,]*),r=([^,]*).*),p=([^,]*)$/s.exec(message);
    const [, withoutProof = "", binding, nonce, proof = ""] = match ?? [];
    if (binding !== NO_BINDING || nonce !== this.#nonce) throw new Error("wrong nonce");
    const salted = this.#credential.saltedPassword;
    const stored = createHash(this.#hash).update(this.#keyed(salted, "Client Key")).digest();
    const all = `${this.#exchanged},${withoutProof}`;
    const signature = this.#keyed(stored, all);
    const given = Buffer.from(proof, "base64");
    if (given.length !== signature.length) throw new Error("wrong proof");
    const key = given.map((byte, i) => byte ^ (signature[i] ?? 0));
    const isRight = timingSafeEqual(createHash(this.#hash).update(key).digest(), stored);
    if (!isRight || !this.#isKnown) throw new Error("wrong proof");
    return `v=${this.#keyed(this.#keyed(salted, "Server Key"), all).toString("base64")}`;
  }

  #keyed(key: Uint8Array, text: string): Buffer {
    return createHmac(this.#hash, key).update(text).digest();
  }
}
