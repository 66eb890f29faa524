/**
 * Handles SaslHandshake and SaslAuthenticate on an application's connection. Authentication is
 * optional.
 */
import { ErrorCode } from "../../protocol/errors.ts";
import { SaslAuthenticate, SaslHandshake } from "../../protocol/messages/connection.ts";
import type { Reader } from "../../protocol/reader.ts";

/** Returns the server's reply to each message of one SASL conversation, or null to reject it. */
export type Login = (message: Uint8Array) => Uint8Array | null;

const MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

export class WireLogin {
  readonly #begin: (mechanism: string) => Login;
  #login: Login | null = null;

  constructor(begin: (mechanism: string) => Login) {
    this.#begin = begin;
  }

  /** Returns the response body, or undefined if this is not a SASL request. */
  answer(apiKey: number, version: number, reader: Reader): object | undefined {
    if (apiKey === SaslHandshake.key) {
      const { mechanism } = SaslHandshake.request.read(reader, version);
      this.#login = MECHANISMS.includes(mechanism) ? this.#begin(mechanism) : null;
      const errorCode =
        this.#login === null ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE;
      return { errorCode, mechanisms: MECHANISMS };
    }
    if (apiKey !== SaslAuthenticate.key) return undefined;
    if (this.#login === null) return { errorCode: ErrorCode.ILLEGAL_SASL_STATE };
    const authBytes = this.#login(SaslAuthenticate.request.read(reader, version).authBytes);
    if (authBytes !== null) return { authBytes };
    const errorMessage = "In a trial, SCRAM works only with Node's crypto module: use PLAIN";
    return { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage };
  }
}
