/**
 * Reads PKCS12 stores (RFC 7292), which node-forge parses and decrypts. The bags are picked here, because its
 * `pkcs12FromAsn1` rejects a store that also has a secret key, or whose key has a separate password.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import forge, { type Asn1 } from "node-forge";
import { orElse } from "../../../../src/util/or-else.ts";
import { childAt, childrenOf, contentOf, parseAsn1 } from "./asn1.ts";
import { CONVERSION, type KeyStore, KeyStoreError } from "./key-store.ts";

const SEQUENCE = 0x30;

export function isPkcs12(bytes: Buffer): boolean {
  return bytes[0] === SEQUENCE;
}

export function readPkcs12(bytes: Buffer, password = ""): KeyStore {
  const sections = orElse(
    () => childrenOf(parseAsn1(contentOf(childAt(parseAsn1(bytes), 1, 1, 0)))),
    null,
  );
  if (sections === null) throw new KeyStoreError("it is damaged, or is not a PKCS12 store");
  const bags = sections.flatMap((section) => {
    const body = childAt(section, 1, 0);
    const isPlain = typeOf(section) === "data";
    return childrenOf(parseAsn1(isPlain ? contentOf(body) : decrypt(childAt(body, 1), password)));
  });
  const valuesOf = (...types: string[]): Asn1[] =>
    bags.filter((bag) => types.includes(typeOf(bag))).map((bag) => childAt(bag, 1, 0));
  return {
    certificates: valuesOf("certBag").map(
      (bag) => new X509Certificate(contentOf(childAt(bag, 1, 0))),
    ),
    keys: valuesOf("keyBag", "pkcs8ShroudedKeyBag").map((bag) => (passphrase) => {
      const key = Buffer.from(forge.asn1.toDer(bag).getBytes(), "latin1");
      return createPrivateKey({ key, format: "der", type: "pkcs8", passphrase });
    }),
  };
}

function oidOf(value: Asn1): string {
  return forge.asn1.derToOid(contentOf(childAt(value, 0)).toString("latin1"));
}

function typeOf(value: Asn1): string {
  return forge.oids[oidOf(value)] ?? oidOf(value);
}

function decrypt(encrypted: Asn1, password: string): Buffer {
  const algorithm = childAt(encrypted, 1);
  const secret = typeOf(algorithm) === "pkcs5PBES2" ? forge.util.encodeUtf8(password) : password;
  const cipher = orElse(
    () => forge.pbe.getCipher(oidOf(algorithm), childAt(algorithm, 1), secret),
    null,
  );
  if (cipher === null)
    throw new KeyStoreError(`its cipher (${typeOf(algorithm)}) is not supported. ${CONVERSION}`);
  cipher.update(forge.util.createBuffer(contentOf(childAt(encrypted, 2)).toString("latin1")));
  if (!cipher.finish()) throw new RangeError("wrong padding");
  return Buffer.from(cipher.output.getBytes(), "latin1");
}
