/** The contents of a key store or a trust store, in any format. */
import type { KeyObject, X509Certificate } from "node:crypto";

export interface KeyStore {
  readonly certificates: X509Certificate[];
  /** Each function decrypts one private key, and throws if the password is wrong. */
  readonly keys: ((password: string) => KeyObject)[];
}

/** A problem that is more specific than a damaged file. Its message has no secrets. */
export class KeyStoreError extends Error {}

export const CONVERSION =
  "Convert it with keytool -importkeystore -srckeystore STORE -destkeystore new.p12 -deststoretype PKCS12";
