/** Reads the properties file that Kafka's tools take as `--command-config`. No error quotes a secret. */

import type { KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { ScenarioError } from "../../../../src/scenario/scenario-error.ts";
import { orElse } from "../../../../src/util/or-else.ts";
import { type Entry, readProperties } from "../../../settings-files/text/properties.ts";
import { jaasFileIn, loginOptions } from "./jaas.ts";
import { isJks, readJks } from "./jks.ts";
import { type KeyStore, KeyStoreError } from "./key-store.ts";
import { readPem } from "./pem.ts";
import { isPkcs12, readPkcs12 } from "./pkcs12.ts";
import { type Login, MECHANISMS } from "./sasl.ts";

const PROTOCOLS = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"] as const;
const TIMEOUT_MS = "15000";
const JAAS = "sasl.jaas.config";
const JAAS_ENTRY = "KafkaClient";

export interface CommandConfig {
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly clientId: string;
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions | undefined;
  /** One for each further key in the key store. A broker may accept only one of their issuers. */
  readonly otherTls: readonly ConnectionOptions[];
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
export function readCommandConfig(
  text: string,
  file: string,
  cwd: string,
  kafkaOpts = "",
): CommandConfig {
  const properties = new Properties(text, file);
  const protocol = properties.choice("security.protocol", PROTOCOLS, "PLAINTEXT");
  const timeout = properties.get("request.timeout.ms") ?? TIMEOUT_MS;
  if (!/^[1-9]\d{0,8}$/.test(timeout))
    throw properties.error("request.timeout.ms", "expected a number from 1 to 999999999");
  const [tls, ...otherTls] = protocol.endsWith("SSL") ? tlsOf(properties, cwd) : [];
  return {
    protocol,
    clientId: properties.get("client.id") || "kafka-trial-audit",
    timeoutMs: Number(timeout),
    tls,
    otherTls,
    login: protocol.startsWith("SASL") ? loginOf(properties, cwd, kafkaOpts) : undefined,
  };
}

/** As in Kafka's clients, `sasl.jaas.config` takes precedence over a JAAS file. */
function loginOf(properties: Properties, cwd: string, kafkaOpts: string): Login {
  const mechanism = properties.choice("sasl.mechanism", MECHANISMS);
  const inline = properties.get(JAAS);
  if (inline)
    return loginFrom(mechanism, loginOptions(inline), (text) => properties.error(JAAS, text));
  const file = jaasFileIn(kafkaOpts);
  if (file === undefined)
    throw properties.error(
      JAAS,
      "expected a login here, or a JAAS file in KAFKA_OPTS=-Djava.security.auth.login.config=FILE",
    );
  const text = orElse(() => readFileSync(resolve(cwd, file), "utf8"), null);
  if (text === null)
    throw new ScenarioError(file, null, "", "cannot read this JAAS file, which KAFKA_OPTS names");
  const errorOf = (message: string): Error => new ScenarioError(file, null, JAAS_ENTRY, message);
  const login = loginFrom(mechanism, loginOptions(text, JAAS_ENTRY), errorOf);
  if (/\$\{.+\}/.test(login.username + login.password))
    throw errorOf(
      "expected the values themselves, because Java's system properties are not expanded",
    );
  return login;
}

function loginFrom(
  mechanism: Login["mechanism"],
  options: ReadonlyMap<string, string>,
  errorOf: (message: string) => Error,
): Login {
  const username = options.get("username");
  const password = options.get("password");
  if (!username || !password)
    throw errorOf('expected a login module with username="..." and password="..."');
  if (options.get("tokenauth") === "true")
    throw errorOf("expected a user, because delegation tokens are not supported");
  return { mechanism, username, password };
}

function tlsOf(properties: Properties, cwd: string): ConnectionOptions[] {
  const trusted = storeOf(properties, "ssl.truststore", ["certificates"], cwd);
  const own = storeOf(properties, "ssl.keystore", ["key", "certificate.chain"], cwd);
  const options = {
    ...(trusted && { ca: trusted.certificates.map(String) }),
    // Java trusts every certificate in a trust store, even if it is not a root.
    allowPartialTrustChain: trusted !== null,
  };
  const identities = own === null ? [{}] : identitiesOf(own, properties);
  const ignoresHost = properties.get("ssl.endpoint.identification.algorithm") === "";
  try {
    return identities.map((identity) => ({
      secureContext: createSecureContext({ ...options, ...identity }),
      ...(ignoresHost && { checkServerIdentity: () => undefined }),
    }));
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

/** Returns an identity for each key that the password opens. */
function identitiesOf(store: NamedStore, properties: Properties): ConnectionOptions[] {
  const { keys, setting } = store;
  if (keys.length === 0) throw properties.error(setting, "expected a private key in the store");
  const password = properties.get("ssl.key.password") ?? properties.get("ssl.keystore.password");
  const opened = keys.flatMap((decrypt) => {
    try {
      return decrypt(password ?? "");
    } catch (error) {
      if (error instanceof KeyStoreError) throw properties.error(setting, error.message);
      return [];
    }
  });
  if (opened.length === 0)
    throw properties.error("ssl.key.password", "expected the private key's password");
  const identities = opened.flatMap((key) => identityOf(key, store) ?? []);
  if (identities.length === 0)
    throw properties.error(setting, "expected a certificate for the private key");
  return identities;
}

/** Returns the key, and its certificate followed by the issuers. */
function identityOf(key: KeyObject, { certificates }: KeyStore): ConnectionOptions | null {
  const leaf = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (leaf === undefined) return null;
  const chain = new Set<X509Certificate>([leaf]);
  for (const link of chain)
    chain.add(certificates.find((issuer) => link.checkIssued(issuer)) ?? link);
  return {
    key: key.export({ type: "pkcs8", format: "pem" }).toString(),
    cert: [...chain].join(""),
  };
}
