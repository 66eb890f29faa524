/** Reads Java's JKS key stores, and the certificates in JCEKS stores. */
import { createHash, createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { childAt, contentOf, parseAsn1 } from "./asn1.ts";
import { CONVERSION, type KeyStore, KeyStoreError } from "./key-store.ts";

const PRIVATE_KEY_ENTRY = 1;
const SECRET_KEY_ENTRY = 3;
const JKS = "feedfeed00000002";
const JCEKS = "cececece00000002";
const DIGEST_SIZE = 20;
/** The format puts this text into its checksum. */
const CHECKSUM_TEXT = Buffer.from("Mighty Aphrodite");

export function isJks(bytes: Buffer): boolean {
  return [JKS, JCEKS].includes(bytes.toString("hex", 0, 8));
}

/** As in Java, the checksum is verified only if there is a password. */
export function readJks(bytes: Buffer, password: string | undefined): KeyStore {
  const [body, checksum] = [bytes.subarray(0, -DIGEST_SIZE), bytes.subarray(-DIGEST_SIZE)];
  if (
    password !== undefined &&
    !sha1(utf16BigEndian(password), CHECKSUM_TEXT, body).equals(checksum)
  )
    throw new RangeError("wrong checksum");
  let offset = 8;
  const take = (size: number): Buffer => {
    offset += size;
    return body.subarray(offset - size, offset);
  };
  const integer = (size = 4): number => take(size).readUIntBE(0, size);
  const store: KeyStore = { certificates: [], keys: [] };
  for (let entries = integer(); entries > 0; entries--) {
    const type = integer();
    if (type === SECRET_KEY_ENTRY) rejectJceksKey();
    const hasKey = type === PRIVATE_KEY_ENTRY;
    // Skip the alias and the creation time.
    take(integer(2) + 8);
    if (hasKey) {
      const content = contentOf(childAt(parseAsn1(take(integer())), 1));
      if (bytes.toString("hex", 0, 8) === JCEKS) store.keys.push(rejectJceksKey);
      else store.keys.push((keyPassword) => decryptKey(content, utf16BigEndian(keyPassword)));
    }
    for (let chain = hasKey ? integer() : 1; chain > 0; chain--) {
      // Skip the type, which is always X.509.
      take(integer(2));
      store.certificates.push(new X509Certificate(take(integer())));
    }
  }
  return store;
}

/** The key lies between a salt and a checksum, and is masked with a chain of digests. */
function decryptKey(encrypted: Buffer, password: Buffer): KeyObject {
  let mask = encrypted.subarray(0, DIGEST_SIZE);
  const key = encrypted.subarray(DIGEST_SIZE, -DIGEST_SIZE).map((byte, i) => {
    if (i % DIGEST_SIZE === 0) mask = sha1(password, mask);
    return byte ^ mask.readUInt8(i % DIGEST_SIZE);
  });
  return createPrivateKey({ key: Buffer.from(key), format: "der", type: "pkcs8" });
}

function sha1(...parts: readonly Buffer[]): Buffer {
  return createHash("sha1").update(Buffer.concat(parts)).digest();
}

function rejectJceksKey(): never {
  throw new KeyStoreError(`the keys in a JCEKS store are not supported. ${CONVERSION}`);
}

function utf16BigEndian(text: string): Buffer {
  return Buffer.from(text, "utf16le").swap16();
}
