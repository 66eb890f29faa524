/** Management of SCRAM credentials (KIP-554). */
import { api } from "../api.ts";
import { array, blob, int8, int16, int32, string, struct } from "../schema.ts";

export const DescribeUserScramCredentials = api(
  { key: 50, versions: [0, 0], flexible: 0 },
  /** Null selects all users. */
  struct({ users: array(struct({ name: string })).nullable() }),
  struct({
    throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: string.nullable(),
    results: array(
      struct({
        user: string,
        errorCode: int16,
        errorMessage: string.nullable(),
        credentialInfos: array(struct({ mechanism: int8, iterations: int32 })),
      }),
    ),
  }),
);

export const AlterUserScramCredentials = api(
  { key: 51, versions: [0, 0], flexible: 0 },
  struct({
    deletions: array(struct({ name: string, mechanism: int8 })),
    upsertions: array(
      struct({
        name: string,
        mechanism: int8,
        iterations: int32,
        salt: blob,
        saltedPassword: blob,
      }),
    ),
  }),
  struct({
    throttleTimeMs: int32,
    results: array(struct({ user: string, errorCode: int16, errorMessage: string.nullable() })),
  }),
);
