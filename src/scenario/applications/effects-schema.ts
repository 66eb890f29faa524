/**
 * The schema of `effects:`, which says what each input of the applications must cause.
 *
 * A place is where an input or an effect shows: `POST /orders`, `topic orders`, `table orders`,
 * `column orders.paid`, `POST https://api.example.com/charges`, `Redis INCR order:*` or
 * `output of billing`.
 */
import * as z from "zod";

const counts = () => z.record(z.string(), z.int().min(1)).default({});
const lists = () => z.record(z.string(), z.array(z.string())).default({});

const rulesSchema = z.strictObject({
  ids: lists().describe("For each place, the fields whose IDs connect an input with its effects"),
  fanOut: z
    .record(z.string(), z.array(z.string()))
    .optional()
    .describe(
      "For each place, the fields in which several effects name the one input that caused them",
    ),
  seeded: z
    .record(z.string(), z.int().min(1))
    .optional()
    .describe(
      "For each table, the number of rows that no input causes, such as those of an init script",
    ),
  flows: z
    .array(
      z.strictObject({
        input: z.string().min(1).describe("The place where the input arrives"),
        when: z
          .record(z.string(), z.string())
          .optional()
          .describe(
            "Makes this a branch, which applies to every record in the `input` topic that has these types or statuses, whatever caused it",
          ),
        causes: counts().describe(
          "The places that each input must reach, and how often it usually does",
        ),
        atMost: counts().describe(
          "For each table or outgoing call, the most effects that one input may have",
        ),
      }),
    )
    .optional()
    .describe("What each kind of input causes. Leave it out to check only the `readers`"),
  readers: lists().describe("For each application, the topics that it must read to the end"),
  steps: z
    .array(
      z.strictObject({
        application: z.string().min(1).describe("The application that takes the step"),
        kind: z
          .enum(["fetch", "write", "call", "send", "commit"])
          .describe("What the application does"),
        place: z
          .string()
          .min(1)
          .describe("The topic, statements, endpoint or offsets that it concerns"),
        nth: z.int().min(2).optional().describe("Tells equal steps of one input apart"),
        when: z
          .string()
          .min(1)
          .optional()
          .describe("Limits the step to the inputs of one type or status, such as `type=refund`"),
      }),
    )
    .optional()
    .describe(
      "The steps that one input takes, which are learned for a project. A campaign first [crashes the application at each](your-project.md#a-crash-at-every-step)",
    ),
});

type Rules = z.output<typeof rulesSchema>;
export type Step = NonNullable<Rules["steps"]>[number];
export type Flow = NonNullable<Rules["flows"]>[number];
export type EffectRules = Omit<Rules, "flows"> & { flows: Flow[] };

export function compareSchema() {
  const ignore = z
    .array(z.string().min(1))
    .optional()
    .describe(
      "The fields or tables that may differ, as a result names them, such as `outbox.attempts`",
    );
  const redis = z
    .boolean()
    .optional()
    .describe(
      "Whether the values in Redis are compared too. `effects: learn` turns it on unless it is `false`",
    );
  const strict = z
    .boolean()
    .optional()
    .describe(
      "Whether [what looks like bookkeeping](your-project.md#bookkeeping) fails a trial. By default, the row `Limits` names it",
    );
  return z
    .union([z.literal(false), z.strictObject({ ignore, redis, strict })])
    .optional()
    .describe(
      "[Compares](your-project.md#the-comparison-with-a-twin) the rows, records and outside calls with those of a run without faults. It needs `effects`, and `effects: learn` turns it on unless it is `false`",
    );
}

/** The `compare` of a scenario whose effects were learned, given what the user has written. */
export function learnedComparison(written: unknown = {}): unknown {
  const isMapping = typeof written === "object" && written !== null && !Array.isArray(written);
  return isMapping ? { redis: true, ...written } : written;
}

export function effectsSchema() {
  return z
    .union([z.literal("learn"), rulesSchema])
    .optional()
    .describe(
      "What each input of your applications must cause. With `learn`, a run without faults determines that. A place is where an input or an effect shows, such as `POST /orders`, `topic orders`, `table orders`, `column orders.paid`, `Redis INCR order:*` or `output of billing`",
    );
}
