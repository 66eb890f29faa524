/**
 * The schema of `http:`: incoming requests to applications, and mock responses to their outgoing
 * requests.
 */
import * as z from "zod";
import { PLACEHOLDER } from "../../workloads/template.ts";
import { durationSchema } from "../schema/duration-schema.ts";

type Wrap = <T extends z.ZodType>(schema: T) => T;

export const METHODS = ["get", "post", "put", "patch", "delete"] as const;

const body = () =>
  z
    .union([z.string(), z.record(z.string(), z.unknown()), z.array(z.unknown())])
    .optional()
    .describe(
      "The body, either a string or data to send as JSON. It may contain the placeholders `{{id}}`, `{{uuid}}`, `{{integer}}`, `{{number}}` and `{{any red green}}`",
    );

const headers = () =>
  z.record(z.string(), z.string()).default({}).describe("Additional HTTP headers, by name");

const path = () => z.string().startsWith("/", "expected a path such as /orders").optional();

function requestSchema(wrap: Wrap) {
  const methods = Object.fromEntries(
    METHODS.map((method) => [
      method,
      path().describe(`Sends a ${method.toUpperCase()} request to this path`),
    ]),
  ) as {
    [method in (typeof METHODS)[number]]: ReturnType<typeof path>;
  };
  return z
    .strictObject({
      ...methods,
      to: z
        .string()
        .optional()
        .describe("The name of the application to call. The default is the first one"),
      port: z
        .int()
        .min(1)
        .max(65_535)
        .optional()
        .describe("The port to call. The default is the first one that the application listens on"),
      name: z
        .string()
        .regex(/^[\w-]+$/, "expected letters, digits and hyphens")
        .optional()
        .describe(
          "A name with which later requests can use a field of this one's response, as in `{{from login.token}}`",
        ),
      once: z
        .boolean()
        .optional()
        .describe("Sends the request only until it has succeeded once, like a login"),
      body: body(),
      headers: headers(),
      rate: wrap(z.number().positive().max(1_000))
        .default(1)
        .describe("How many of these requests are sent per second"),
      timeout: wrap(durationSchema())
        .default("30s")
        .describe("How long the caller waits for a response"),
      retries: wrap(z.int().min(0).max(100))
        .default(0)
        .describe(
          "How many times the caller retries after no response or a 5xx status. A retry has the same body and IDs",
        ),
    })
    .refine((one) => METHODS.filter((method) => one[method] !== undefined).length === 1, {
      error: `expected one of ${METHODS.join(", ")} with its path, as in { post: /orders }`,
    });
}

/** `200 {"id": "ch_1"}` */
const SHORT = /^([2-5]\d\d)(?:\s+([\s\S]*))?$/;

const longResponse = z.strictObject({
  status: z.int().min(200).max(599).default(200).describe("The response's status code"),
  body: body(),
  headers: headers(),
  after: durationSchema().default("50ms").describe("How long the service takes to respond"),
  lost: z.int().min(0).max(100).default(0).describe("The percentage of responses that are lost"),
  errors: z
    .int()
    .min(0)
    .max(100)
    .default(0)
    .describe("The percentage of requests that fail with the status 503"),
});

const answerSchema = z
  .union([
    z
      .string()
      .regex(SHORT, 'expected a status from 200 to 599 and a body, such as 200 {"ok": true}'),
    longResponse,
  ])
  .transform((answer) => {
    if (typeof answer !== "string") return answer;
    const [, status, text] = SHORT.exec(answer) ?? [];
    return longResponse.parse({
      status: Number(status),
      ...(text === undefined ? {} : { body: text }),
    });
  });

/** Matches a method and a URL with an optional port. `*` in the path is a wildcard. */
const ADDRESS = /^(GET|POST|PUT|PATCH|DELETE|ANY) (https?):\/\/([^/\s:]+)(?::(\d+))?(\/\S*)?$/;

export function httpSchema(wrap: Wrap) {
  return z
    .strictObject({
      requests: z
        .array(requestSchema(wrap))
        .default([])
        .describe(
          "The requests that are sent to the applications. Each has exactly one method with its path, as in `{ post: /orders }`. If no request succeeds, the trial is inconclusive",
        ),
      answers: z
        .record(
          z
            .string()
            .regex(ADDRESS, "expected POST https://api.example.com/path, or ANY for all methods"),
          answerSchema,
        )
        .default({})
        .describe(
          "Mock responses to the applications' outgoing requests. A key is a method or `ANY`, and a URL in whose path `*` is a wildcard. A value is either a map, or a string with a status and a body",
        ),
      schemaRegistry: z
        .int()
        .min(1)
        .max(65_535)
        .optional()
        .describe(
          "The port of a schema registry for Confluent's and Apicurio's serializers, usually 8081. It does not check compatibility",
        ),
    })
    .optional()
    .describe(
      "HTTP traffic: requests to the applications, and mock responses to their outgoing requests",
    );
}

export const PLACEHOLDER_NAMES = [
  "id",
  "uuid",
  "integer",
  "number",
  "any",
  "body",
  "secret",
  "from",
];
/** Matches `{{from login.user.id}}`, and captures the request's name and the path with its leading dot. */
export const FROM_RESPONSE = /\{\{\s*from\s+([\w-]+)([^}\s]*)\s*\}\}/g;

/** Returns the name of the first placeholder in a request or response that does not exist. */
export function unknownPlaceholder(message: object): string | undefined {
  const names = Array.from(JSON.stringify(message).matchAll(PLACEHOLDER), ([, name = ""]) => name);
  return names.find((name) => !PLACEHOLDER_NAMES.includes(name));
}

export interface OutsideAddress {
  readonly method: string;
  readonly host: string;
  readonly port: number;
  readonly path: string;
}

export function outsideAddress(text: string): OutsideAddress {
  const [, method = "ANY", scheme, host = "", port, path = "/"] = ADDRESS.exec(text) ?? [];
  return { method, host, port: Number(port ?? (scheme === "https" ? 443 : 80)), path };
}
