/**
 * SASL that accepts any credentials, so that an application can keep its production settings.
 *
 * In SCRAM (RFC 5802) the server must also prove that it knows the password. It learns the salted
 * password from the client: applications get the PBKDF2 below, which records whatever is derived
 * from the server's salt.
 */
import type { BinaryLike } from "node:crypto";
import type { Login } from "../../src/cluster/wire/wire-login.ts";

const SALT = Buffer.from("salt of a kafka-trial server");
const ITERATIONS = 4096;
const HASHES = new Map([
  ["SCRAM-SHA-1", "sha1"],
  ["SCRAM-SHA-256", "sha256"],
  ["SCRAM-SHA-512", "sha512"],
]);

/**
 * Salted passwords in hex. A client's proof selects the right one, so entries from other trials
 * have no effect.
 */
const derived = new Set<string>();

const crypto = () => process.getBuiltinModule("node:crypto");

export function pbkdf2Sync(
  password: BinaryLike,
  salt: BinaryLike,
  iterations: number,
  length: number,
  hash: string,
): Buffer {
  const key = crypto().pbkdf2Sync(password, salt, iterations, length, hash);
  if (SALT.equals(Buffer.from(salt as Uint8Array))) derived.add(key.toString("hex"));
  return key;
}

/** `guess` lists a user's possible passwords, for a client that does not derive its key with Node. */
export function loginBy(
  mechanism: string,
  guess: (user: string) => readonly string[] = () => [],
): Login {
  const hash = HASHES.get(mechanism);
  if (hash === undefined) return () => new Uint8Array();
  let conversation: string | null = null;
  return (bytes) => {
    const message = Buffer.from(bytes).toString();
    if (conversation === null) {
      const [, bare, nonce] = /(n=[^,]*,r=([^,]+).*)$/s.exec(message) ?? [];
      if (bare === undefined) return null;
      const challenge = `r=${nonce}server,s=${SALT.toString("base64")},i=${ITERATIONS}`;
      conversation = `${bare},${challenge}`;
      return Buffer.from(challenge);
    }
    const [withoutProof, proof = ""] = message.split(",p=");
    const whole = `${conversation},${withoutProof}`;
    const attempt = () => serverProof(hash, whole, Buffer.from(proof, "base64"));
    const known = attempt();
    if (known !== null) return known;
    const { length } = crypto().createHash(hash).digest();
    const [, user = ""] = /^n=([^,]*)/.exec(conversation) ?? [];
    for (const password of guess(user)) pbkdf2Sync(password, SALT, ITERATIONS, length, hash);
    return attempt();
  };
}

function serverProof(hash: string, conversation: string, proof: Buffer): Buffer | null {
  const { createHash, createHmac } = crypto();
  const hmac = (key: Buffer, text: string) => createHmac(hash, key).update(text).digest();
  for (const hex of derived) {
    const salted = Buffer.from(hex, "hex");
    const clientKey = hmac(salted, "Client Key");
    const signature = hmac(createHash(hash).update(clientKey).digest(), conversation);
    if (!proof.equals(clientKey.map((byte, i) => byte ^ (signature[i] as number)))) continue;
    return Buffer.from(`v=${hmac(hmac(salted, "Server Key"), conversation).toString("base64")}`);
  }
  return null;
}
