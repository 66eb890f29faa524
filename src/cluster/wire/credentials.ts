/** SCRAM credential requests, with Kafka's error messages and limits. */
import type { RequestOf } from "../../protocol/api.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type * as messages from "../../protocol/messages/credentials.ts";
import type { Bridge } from "./bridge.ts";
import { type Credentials, SCRAM_MECHANISMS } from "./users.ts";

const KNOWN = Object.values(SCRAM_MECHANISMS);
const LEAST_ITERATIONS = 4096;
const MOST_ITERATIONS = 16_384;

/** Responds without involving a broker. */
const respondWith = (body: object) => ({
  api: null,
  requests: [],
  answered: true,
  answer: () => body,
});

export const DescribeUserScramCredentials: Bridge = (request, _version, { credentials }) => {
  const { users } = request as RequestOf<typeof messages.DescribeUserScramCredentials>;
  const requested = (users ?? []).map(({ name }) => name);
  const results = (requested.length === 0 ? credentials.names : requested).map((user) => {
    const own = credentials.of(user);
    const wrong =
      own === undefined
        ? [
            ErrorCode.RESOURCE_NOT_FOUND,
            `Attempt to describe a user credential that does not exist: ${user}`,
          ]
        : requested.indexOf(user) !== requested.lastIndexOf(user)
          ? [
              ErrorCode.DUPLICATE_RESOURCE,
              `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`,
            ]
          : [ErrorCode.NONE, null];
    const [errorCode, errorMessage] = wrong;
    const infos = errorCode === ErrorCode.NONE ? [...(own ?? [])] : [];
    const credentialInfos = infos
      .map(([mechanism, { iterations }]) => ({ mechanism, iterations }))
      .sort((a, b) => a.mechanism - b.mechanism);
    return { user, errorCode, errorMessage, credentialInfos };
  });
  return respondWith({ results });
};

type Alteration = RequestOf<typeof messages.AlterUserScramCredentials>;

/** Each user's alterations are applied atomically. */
export const AlterUserScramCredentials: Bridge = (request, _version, { credentials }) => {
  const { deletions, upsertions } = request as Alteration;
  const names = new Set([...deletions, ...upsertions].map(({ name }) => name));
  const results = [...names].map((user) => {
    const gone = deletions.filter(({ name }) => name === user);
    const set = upsertions.filter(({ name }) => name === user);
    const wrong = wrongWith({ deletions: gone, upsertions: set }, credentials);
    if (wrong === null) {
      for (const { mechanism } of gone) credentials.delete(user, mechanism);
      for (const { mechanism, ...credential } of set) credentials.set(user, mechanism, credential);
    }
    const [errorCode, errorMessage] = wrong ?? [ErrorCode.NONE, null];
    return { user, errorCode, errorMessage };
  });
  return respondWith({ results });
};

/** Returns the error Kafka gives for one user's alterations, or null if they are valid. */
function wrongWith(
  { deletions, upsertions }: Alteration,
  credentials: Credentials,
): readonly [number, string] | null {
  const all = [...deletions, ...upsertions];
  if (all.some(({ name }) => name === "")) {
    return [ErrorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty"];
  }
  if (all.some(({ mechanism }) => !KNOWN.includes(mechanism))) {
    return [ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism"];
  }
  if (new Set(all.map(({ mechanism }) => mechanism)).size < all.length) {
    const message = "A user credential cannot be altered twice in the same request";
    return [ErrorCode.DUPLICATE_RESOURCE, message];
  }
  if (upsertions.some(({ iterations }) => iterations < LEAST_ITERATIONS)) {
    return [ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too few iterations"];
  }
  if (upsertions.some(({ iterations }) => iterations > MOST_ITERATIONS)) {
    return [ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too many iterations"];
  }
  if (deletions.some(({ name, mechanism }) => !credentials.of(name)?.has(mechanism))) {
    const message = "Attempt to delete a user credential that does not exist";
    return [ErrorCode.RESOURCE_NOT_FOUND, message];
  }
  return null;
}
