/** Legacy APIs that only older clients use. They are served by translating them to newer requests. */
import { api } from "../api.ts";
import { array, bool, int8, int16, int32, string, struct } from "../schema.ts";

/** Replaces all of a resource's dynamic settings. */
export const AlterConfigs = api(
  { key: 33, versions: [0, 2], flexible: 2 },
  struct({
    resources: array(
      struct({
        resourceType: int8,
        resourceName: string,
        configs: array(struct({ name: string, value: string.nullable() })),
      }),
    ),
    validateOnly: bool,
  }),
  struct({
    throttleTimeMs: int32,
    responses: array(
      struct({
        errorCode: int16,
        errorMessage: string.nullable(),
        resourceType: int8,
        resourceName: string,
      }),
    ),
  }),
);
