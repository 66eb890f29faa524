/** Reads the properties file that Kafka's tools take as `--command-config`. No error quotes a secret. */
import type { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { ScenarioError } from "../../../../scenario/scenario-error.ts";
import { orElse } from "../../../../util/or-else.ts";
import { type Entry, readProperties } from "../../../audit/formats/text/properties.ts";
import { isJks, readJks } from "./jks.ts";
import { type KeyStore, KeyStoreError } from "./key-store.ts";
import { readPem } from "./pem.ts";
import { isPkcs12, readPkcs12 } from "./pkcs12.ts";
import { type Login, MECHANISMS } from "./sasl.ts";

const PROTOCOLS = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"] as const;
const TIMEOUT_MS = "15000";
const JAAS = "sasl.jaas.config";
const JAAS_OPTION = /(\w+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s;"']+))/g;

export interface CommandConfig {
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly clientId: string;
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions | undefined;
  readonly login: Login | undefined;
}

class Properties {
  readonly #file: string;
  readonly #entries: ReadonlyMap<string, Entry>;

  constructor(text: string, file: string) {
    this.#file = file;
    this.#entries = new Map(readProperties(text).map((entry) => [entry.name, entry]));
  }

  get(name: string): string | undefined {
    const value = this.#entries.get(name)?.value;
    if (this.#entries.has("config.providers") && /\$\{[^}]*:/.test(value ?? ""))
      throw this.error(name, "expected the value itself, because config providers are not run");
    return value;
  }

  choice<Choice extends string>(
    name: string,
    choices: readonly Choice[],
    fallback?: Choice,
  ): Choice {
    const value = this.get(name)?.toUpperCase() ?? fallback;
    const choice = choices.find((known) => known === value);
    if (choice === undefined) throw this.error(name, `expected one of ${choices.join(", ")}`);
    return choice;
  }

  error(name: string, message: string): ScenarioError {
    return new ScenarioError(this.#file, this.#entries.get(name)?.line ?? null, name, message);
  }
}

/** As in Kafka's tools, the paths of stores are relative to `cwd`. Throws ScenarioError. */
export function readCommandConfig(text: string, file: string, cwd: string): CommandConfig {
  const properties = new Properties(text, file);
  const protocol = properties.choice("security.protocol", PROTOCOLS, "PLAINTEXT");
  const timeout = properties.get("request.timeout.ms") ?? TIMEOUT_MS;
  if (!/^[1-9]\d{0,8}$/.test(timeout))
    throw properties.error("request.timeout.ms", "expected a number from 1 to 999999999");
  return {
    protocol,
    clientId: properties.get("client.id") || "kafka-trial-audit",
    timeoutMs: Number(timeout),
    tls: protocol.endsWith("SSL") ? tlsOf(properties, cwd) : undefined,
    login: protocol.startsWith("SASL") ? loginOf(properties) : undefined,
  };
}

function loginOf(properties: Properties): Login {
  const mechanism = properties.choice("sasl.mechanism", MECHANISMS);
  const options = new Map(
    [...(properties.get(JAAS) ?? "").matchAll(JAAS_OPTION)].map(
      ([, name, double, single, bare]) => [
        name,
        bare ?? (double ?? single)?.replace(/\\(.)/g, "$1"),
      ],
    ),
  );
  const [username, password] = [options.get("username"), options.get("password")];
  if (!username || !password)
    throw properties.error(JAAS, 'expected a login module with username="..." and password="..."');
  if (options.get("tokenauth") === "true")
    throw properties.error(JAAS, "expected a user, because delegation tokens are not supported");
  return { mechanism, username, password };
}

function tlsOf(properties: Properties, cwd: string): ConnectionOptions {
  const trusted = storeOf(properties, "ssl.truststore", ["certificates"], cwd);
  const own = storeOf(properties, "ssl.keystore", ["key", "certificate.chain"], cwd);
  const options = {
    ...(trusted && { ca: trusted.certificates.map(String) }),
    ...(own && identityOf(own, properties)),
    // Java trusts every certificate in a trust store, even if it is not a root.
    allowPartialTrustChain: trusted !== null,
  };
  const ignoresHost = properties.get("ssl.endpoint.identification.algorithm") === "";
  try {
    const secureContext = createSecureContext(options);
    return { secureContext, ...(ignoresHost && { checkServerIdentity: () => undefined }) };
  } catch (error) {
    throw properties.error(own?.setting ?? "security.protocol", (error as Error).message);
  }
}

/** `setting` is the property that names or contains the store. */
type NamedStore = KeyStore & { readonly setting: string };

/** The contents decide the format, because Java also reads PKCS12 if the type is JKS, and the reverse. */
function storeOf(
  properties: Properties,
  prefix: string,
  inlineNames: readonly string[],
  cwd: string,
): NamedStore | null {
  const inline = inlineNames
    .map((name) => `${prefix}.${name}`)
    .filter((name) => properties.get(name));
  const setting = inline[0] ?? `${prefix}.location`;
  const value = properties.get(setting);
  if (!value) return null;
  const bytes =
    inline.length > 0
      ? Buffer.from(inline.map((name) => properties.get(name)).join("\n"))
      : orElse(() => readFileSync(resolve(cwd, value)), null);
  if (bytes === null) throw properties.error(setting, "expected the path of a readable file");
  const password = properties.get(`${prefix}.password`);
  try {
    const read = isJks(bytes) ? readJks : isPkcs12(bytes) ? readPkcs12 : null;
    const store = read?.(bytes, password) ?? readPem(bytes.toString());
    if (store.certificates.length > 0) return { ...store, setting };
  } catch (error) {
    const reason =
      error instanceof KeyStoreError
        ? error.message
        : `${prefix}.password is wrong, or it is damaged`;
    throw properties.error(setting, `cannot read the store: ${reason}`);
  }
  throw properties.error(setting, "expected a JKS, PKCS12 or PEM store with a certificate");
}

/** Returns the store's first key, and its certificate followed by the issuers. */
function identityOf(store: NamedStore, properties: Properties): { key: string; cert: string } {
  const { certificates, keys, setting } = store;
  const [decrypt] = keys;
  if (decrypt === undefined) throw properties.error(setting, "expected a private key in the store");
  const password = properties.get("ssl.key.password") ?? properties.get("ssl.keystore.password");
  const key = orElse(() => decrypt(password ?? ""), null);
  if (key === null)
    throw properties.error("ssl.key.password", "expected the private key's password");
  const leaf = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (leaf === undefined)
    throw properties.error(setting, "expected a certificate for the private key");
  const chain = new Set<X509Certificate>([leaf]);
  for (const link of chain)
    chain.add(certificates.find((issuer) => link.checkIssued(issuer)) ?? link);
  return {
    key: key.export({ type: "pkcs8", format: "pem" }).toString(),
    cert: [...chain].join(""),
  };
}
