/** The client side of SASL PLAIN (RFC 4616) and SCRAM (RFC 5802). */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from "node:crypto";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import type { BrokerConnection } from "../connection.ts";
import { check, KafkaError } from "../errors.ts";

export const MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

export interface Login {
  readonly mechanism: (typeof MECHANISMS)[number];
  readonly username: string;
  readonly password: string;
}

/** Kafka requires at least 4,096. The upper limit keeps a broken server from blocking the client. */
const ITERATIONS = { min: 4096, max: 1_000_000 };

/** Throws KafkaError if the login is rejected, or NetworkError. */
export async function authenticate(
  connection: BrokerConnection,
  login: Login,
  timeoutMs: number,
): Promise<void> {
  const { mechanism, username, password } = login;
  const { errorCode, mechanisms } = await connection.request(
    "SaslHandshake",
    { mechanism },
    timeoutMs,
  );
  const offered = mechanisms.join(", ") || "no SASL mechanism";
  check(errorCode, `the listener offers ${offered}, but sasl.mechanism is ${mechanism}`);
  const exchange = async (message: string): Promise<string> => {
    const authBytes = Buffer.from(message);
    const response = await connection.request("SaslAuthenticate", { authBytes }, timeoutMs);
    check(response.errorCode, response.errorMessage);
    return Buffer.from(response.authBytes).toString();
  };
  if (mechanism === "PLAIN") await exchange(`\0${username}\0${password}`);
  else await scram(login, exchange);
}

/** Like Kafka, this does not normalize the password. Throws KafkaError unless the server knows it too. */
export async function scram(
  { mechanism, username, password }: Login,
  exchange: (message: string) => Promise<string>,
): Promise<void> {
  const [hash, size] = mechanism === "SCRAM-SHA-256" ? ["sha256", 32] : ["sha512", 64];
  const hmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
  const invalid = (part: string): KafkaError =>
    new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, `the broker's SCRAM ${part} is invalid`);
  const clientNonce = randomBytes(18).toString("hex");
  const first = `n=${username.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${clientNonce}`;
  const challenge = await exchange(`n,,${first}`);
  const [, nonce = "", salt = "", count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
  const iterations = Number(count);
  if (!nonce.startsWith(clientNonce) || iterations < ITERATIONS.min || iterations > ITERATIONS.max)
    throw invalid("challenge");
  const salted = pbkdf2Sync(password, Buffer.from(salt, "base64"), iterations, size, hash);
  const last = `c=biws,r=${nonce}`;
  const transcript = [first, challenge, last].join();
  const key = hmac(salted, "Client Key");
  const signature = hmac(createHash(hash).update(key).digest(), transcript);
  const proof = Buffer.from(key.map((byte, i) => byte ^ signature.readUInt8(i)));
  const [verifier] = (await exchange(`${last},p=${proof.toString("base64")}`)).split(",");
  if (verifier !== `v=${hmac(hmac(salted, "Server Key"), transcript).toString("base64")}`)
    throw invalid("signature");
}
