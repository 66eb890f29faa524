/** The fields of `cluster` and of a topic that only real Kafka applies. */
import * as z from "zod";
import { featureLevelsSchema } from "../rollout/schema.ts";

const propertiesSchema = z.record(
  z.string().regex(/^[\w.-]+$/),
  z.union([z.string(), z.number(), z.boolean()]),
);

export const REAL_TOPIC_FIELDS = {
  properties: propertiesSchema
    .optional()
    .describe(
      "Settings that the topic gets only on real Kafka. With `--real`, those in `config` that the model does not know move here",
    ),
};

export const REAL_CLUSTER_FIELDS = {
  properties: propertiesSchema
    .optional()
    .describe(
      "Settings that only real brokers and controllers get. With `--real`, those in `config` that the model does not know move here",
    ),
  brokerProperties: z
    .record(z.string().regex(/^\d+$/), propertiesSchema)
    .optional()
    .describe("The `properties` of individual brokers, by ID"),
  scheduler: z
    .enum(["fifo", "seeded"])
    .optional()
    .describe(
      "Which runnable thread of a real server runs next: the one that has waited longest (`fifo`, the default), or one that the seed picks (`seeded`)",
    ),
  features: featureLevelsSchema
    .optional()
    .describe(
      "The feature levels with which real Kafka is formatted, such as `metadata.version: 25`. The others have the defaults of the release",
    ),
};
