/** Reads certificates and keys in PEM. In a properties file, they have lost their line breaks. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyStore } from "./key-store.ts";

const BLOCK = /-----BEGIN ([A-Z ]+)-----([^-]*)-----END/g;

export function readPem(text: string): KeyStore {
  const store: KeyStore = { certificates: [], keys: [] };
  for (const [, label = "", body = ""] of text.matchAll(BLOCK)) {
    const pem = `-----BEGIN ${label}-----\n${body.replace(/\s/g, "")}\n-----END ${label}-----\n`;
    if (label === "CERTIFICATE") store.certificates.push(new X509Certificate(pem));
    if (label.endsWith("PRIVATE KEY"))
      store.keys.push((passphrase) => createPrivateKey({ key: pem, passphrase }));
  }
  return store;
}
