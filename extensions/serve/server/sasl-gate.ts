/**
 * Authenticates clients before their bytes enter the simulation, so recordings contain no passwords
 * and replays need none.
 */

import {
  type ClusterKind,
  SCRAM_MECHANISMS,
  type Surroundings,
  supportedVersions,
} from "../../../src/cluster/wire/index.ts";
import { apiOf } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { FrameSplitter, readRequestHeader, writeResponse } from "../../../src/protocol/frame.ts";
import {
  ApiVersions,
  SaslAuthenticate,
  SaslHandshake,
} from "../../../src/protocol/messages/connection.ts";
import { Reader, WireError } from "../../../src/protocol/reader.ts";
import { Writer } from "../../../src/protocol/writer.ts";
import { credentialFor, type Hash, ScramServer } from "./scram.ts";

/** Maps usernames to passwords. */
export type Users = ReadonlyMap<string, string>;

/** Maximum request size before authentication. */
const LARGEST = 64 * 1024;

const SCRAM: { readonly [mechanism: string]: Hash } = {
  "SCRAM-SHA-256": "sha256",
  "SCRAM-SHA-512": "sha512",
};
const MECHANISMS = ["PLAIN", ...Object.keys(SCRAM)];

type OfCluster = Pick<Surroundings, "credentials"> & ClusterKind;

/** Adds SCRAM credentials for the users. Admin clients can change them later. */
export function addUsers(users: Users, { credentials }: OfCluster): void {
  for (const [name, password] of users) {
    for (const [mechanism, hash] of Object.entries(SCRAM)) {
      const number = SCRAM_MECHANISMS[mechanism] as number;
      credentials.set(name, number, credentialFor(password, hash));
    }
  }
}

interface Reply {
  readonly errorCode?: number;
  readonly errorMessage?: string;
  readonly authBytes?: Uint8Array;
  /** Absent while the exchange is still in progress. */
  readonly done?: "known" | "refused";
}

/** Handles one connection until its client is authenticated. */
export class SaslGate {
  readonly #users: Users;
  readonly #cluster: OfCluster;
  readonly #splitter = new FrameSplitter(LARGEST, 0);
  /** After a version 0 handshake, SASL messages are sent with only a length prefix. */
  #isBare = false;
  #mechanism = "";
  #scram: ScramServer | null = null;

  constructor(users: Users, cluster: OfCluster) {
    this.#users = users;
    this.#cluster = cluster;
  }

  /**
   * Handles received bytes. Returns "known" once authenticated, "refused" if the connection must
   * close, and null otherwise.
   */
  receive(bytes: Uint8Array, send: (bytes: Uint8Array) => void): "known" | "refused" | null {
    try {
      for (const frame of this.#splitter.push(bytes)) {
        const done = this.#isBare
          ? this.#bare(frame, send)
          : this.#request(new Reader(frame), send);
        if (done !== undefined) return done;
      }
      return null;
    } catch (error) {
      if (error instanceof WireError) return "refused";
      throw error;
    }
  }

  #request(reader: Reader, send: (bytes: Uint8Array) => void): Reply["done"] {
    const { apiKey, version, correlationId } = readRequestHeader(reader);
    const api = apiOf(apiKey);
    if (api === undefined) throw new WireError(`unknown API ${apiKey}`);
    if (apiKey === ApiVersions.key) {
      const supported = supportedVersions(version, this.#cluster);
      send(writeResponse(api, supported.version, correlationId, supported.body));
      return undefined;
    }
    const isHandshake = apiKey === SaslHandshake.key;
    // No other request is allowed before authentication.
    if (!isHandshake && apiKey !== SaslAuthenticate.key) return "refused";
    const [oldest, newest] = api.versions;
    if (version < oldest || version > newest) return "refused";
    const reply = isHandshake
      ? this.#choose(SaslHandshake.request.read(reader, version).mechanism)
      : this.#authenticate(SaslAuthenticate.request.read(reader, version).authBytes);
    if (isHandshake) this.#isBare = version === 0;
    const { done, ...body } = reply;
    const named = isHandshake ? { ...body, mechanisms: MECHANISMS } : body;
    send(writeResponse(api, version, correlationId, named));
    return done;
  }

  /**
   * Handles a raw SASL message. This format cannot carry an error, so a rejected client gets no
   * response.
   */
  #bare(message: Uint8Array, send: (bytes: Uint8Array) => void): Reply["done"] {
    const { done, authBytes = new Uint8Array(0) } = this.#authenticate(message);
    if (done === "refused") return done;
    const writer = new Writer();
    writer.int32(authBytes.length);
    writer.raw(authBytes);
    send(writer.written());
    return done;
  }

  #choose(mechanism: string): Reply {
    if (!MECHANISMS.includes(mechanism)) {
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, done: "refused" };
    }
    this.#mechanism = mechanism;
    return {};
  }

  #authenticate(bytes: Uint8Array): Reply {
    const message = Buffer.from(bytes).toString("utf8");
    const mechanism = this.#mechanism;
    if (mechanism === "") {
      const errorMessage = "SaslAuthenticate request received after successful authentication";
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, done: "refused" };
    }
    if (mechanism === "PLAIN") {
      const [, name = "", password] = message.split("\0");
      if (password !== undefined && this.#users.get(name) === password) return { done: "known" };
      return refused("Authentication failed: Invalid username or password");
    }
    try {
      if (this.#scram !== null) {
        return { authBytes: Buffer.from(this.#scram.last(message)), done: "known" };
      }
      const number = SCRAM_MECHANISMS[mechanism] as number;
      const { credentials } = this.#cluster;
      const hash = SCRAM[mechanism] as Hash;
      this.#scram = new ScramServer(hash, (user) => credentials.of(user)?.get(number));
      return { authBytes: Buffer.from(this.#scram.first(message)) };
    } catch {
      const why = "due to invalid credentials with SASL mechanism";
      return refused(`Authentication failed during authentication ${why} ${mechanism}`);
    }
  }
}

function refused(errorMessage: string): Reply {
  return { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage, done: "refused" };
}
