/**
 * Reads PKCS12 stores (RFC 7292). Node's own `pfx` option needs a private key, which a trust store lacks,
 * and rejects the cipher that older versions of keytool and OpenSSL use.
 */
import { execFileSync } from "node:child_process";
import {
  createDecipheriv,
  createHash,
  createPrivateKey,
  pbkdf2Sync,
  X509Certificate,
} from "node:crypto";
import { Der } from "./der.ts";
import { type KeyStore, KeyStoreError, utf16BigEndian } from "./key-store.ts";

const PLAIN_DATA = "1.2.840.113549.1.7.1";
const KEY_BAGS = ["1.2.840.113549.1.12.10.1.1", "1.2.840.113549.1.12.10.1.2"];
const CERTIFICATE_BAG = "1.2.840.113549.1.12.10.1.3";
const PBES2 = "1.2.840.113549.1.5.13";
const RC2 = "rc2-40-cbc";
const CIPHERS: { readonly [oid: string]: readonly [name: string, keySize: number] } = {
  "1.2.840.113549.1.12.1.3": ["des-ede3-cbc", 24],
  "1.2.840.113549.1.12.1.6": [RC2, 5],
  "2.16.840.1.101.3.4.1.2": ["aes-128-cbc", 16],
  "2.16.840.1.101.3.4.1.22": ["aes-192-cbc", 24],
  "2.16.840.1.101.3.4.1.42": ["aes-256-cbc", 32],
};
const HASHES: { readonly [oid: string]: string } = {
  "1.2.840.113549.2.7": "sha1",
  "1.2.840.113549.2.9": "sha256",
  "1.2.840.113549.2.10": "sha384",
  "1.2.840.113549.2.11": "sha512",
};
const SEQUENCE = 0x30;
const SHA1_BLOCK = 64;

export function isPkcs12(bytes: Buffer): boolean {
  return bytes[0] === SEQUENCE;
}

export function readPkcs12(bytes: Buffer, password = ""): KeyStore {
  const bags = new Der(bytes).at(1, 1, 0, 0).children.flatMap((section) => {
    if (section.at(0).oid === PLAIN_DATA) return section.at(1, 0, 0).children;
    const encrypted = section.at(1, 0, 1);
    return new Der(decrypt(encrypted.at(1), encrypted.at(2).content, password)).children;
  });
  const valuesOf = (...types: string[]): Der[] =>
    bags.filter((bag) => types.includes(bag.at(0).oid)).map((bag) => bag.at(1, 0));
  return {
    certificates: valuesOf(CERTIFICATE_BAG).map((bag) => new X509Certificate(bag.at(1, 0).content)),
    keys: valuesOf(...KEY_BAGS).map(
      ({ encoded: key }) =>
        (passphrase) =>
          createPrivateKey({ key, format: "der", type: "pkcs8", passphrase }),
    ),
  };
}

function lookUp<Value>(table: { readonly [oid: string]: Value }, algorithm: Der): Value {
  const { oid } = algorithm.at(0);
  const value = table[oid];
  if (value === undefined) throw new KeyStoreError(`its algorithm ${oid} is not supported`);
  return value;
}

function decrypt(algorithm: Der, data: Buffer, password: string): Buffer {
  const parameters = algorithm.at(1);
  if (algorithm.at(0).oid !== PBES2) {
    const [cipher, size] = lookUp(CIPHERS, algorithm);
    const key = legacyKey(password, parameters, "key", size);
    return decipher(cipher, key, legacyKey(password, parameters, "iv", 8), data);
  }
  const [derivation, encryption] = [parameters.at(0, 1), parameters.at(1)];
  const [cipher, size] = lookUp(CIPHERS, encryption);
  const named = derivation.children.find(({ encoded }) => encoded[0] === SEQUENCE);
  const hash = named === undefined ? "sha1" : lookUp(HASHES, named);
  const key = pbkdf2Sync(password, derivation.at(0).content, derivation.at(1).integer, size, hash);
  return decipher(cipher, key, encryption.at(1).content, data);
}

function decipher(cipher: string, key: Buffer, iv: Buffer, data: Buffer): Buffer {
  if (cipher !== RC2) {
    const stream = createDecipheriv(cipher, key, iv);
    return Buffer.concat([stream.update(data), stream.final()]);
  }
  // Node offers RC2 only to a process that starts with this flag.
  const script = `const [key, iv, data] = JSON.parse(fs.readFileSync(0)).map((part) => Buffer.from(part));
    require("node:crypto").createDecipheriv("${RC2}", key, iv).end(data).pipe(process.stdout)`;
  return execFileSync(process.execPath, ["--openssl-legacy-provider", "--eval", script], {
    input: JSON.stringify([key, iv, data]),
    stdio: "pipe",
  });
}

/** The key derivation in appendix B of the RFC, with SHA-1. */
function legacyKey(password: string, parameters: Der, purpose: "key" | "iv", size: number): Buffer {
  const [salt, iterations] = [parameters.at(0).content, parameters.at(1).integer];
  const padded = (part: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(part.length / SHA1_BLOCK) * SHA1_BLOCK, part);
  const input = Buffer.concat([salt, utf16BigEndian(`${password}\0`)].map(padded));
  let output = Buffer.alloc(0);
  while (output.length < size) {
    let digest: Buffer = Buffer.concat([
      Buffer.alloc(SHA1_BLOCK, purpose === "key" ? 1 : 2),
      input,
    ]);
    for (let i = 0; i < iterations; i++) digest = createHash("sha1").update(digest).digest();
    output = Buffer.concat([output, digest]);
    // Add the padded digest, plus one, to each block of the input.
    for (let i = input.length - 1, sum = 0; i >= 0; i--) {
      const position = i % SHA1_BLOCK;
      const carry = position === SHA1_BLOCK - 1 ? 1 : sum >> 8;
      sum = input.readUInt8(i) + digest.readUInt8(position % digest.length) + carry;
      input[i] = sum;
    }
  }
  return output.subarray(0, size);
}
