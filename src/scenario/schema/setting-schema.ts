/** Schemas for Kafka settings in a scenario file, which check the type, range or allowed values. */
import * as z from "zod";
import { STRATEGY_NAMES } from "../../model/clients/consumer/group/strategies.ts";
import { BY_DURATION } from "../../model/clients/consumer/reset-strategy.ts";
import { BROKER_DEFAULTS, isThrottledRate, topicDefaults } from "../../model/kafka/config.ts";
import { THROTTLED_LIST } from "../../model/kafka/topic-settings.ts";
import { getOrCreate } from "../../util/maps.ts";
import { bytesPerSecondSchema } from "../cluster/capacity.ts";
import { ASSIGNORS } from "../settings/clients/assignors.ts";
import { allowedValues } from "../settings/names/allowed-values.ts";
import { BROKER_RANGES, type Range, TOPIC_RANGES } from "../settings/setting-ranges.ts";

/** Building schemas is a large part of the startup time, and most settings share a few ranges. */
const numberSchemas = new Map<string, z.ZodType>();

function numberSchema({ whole, least, most }: Range): z.ZodType {
  return getOrCreate(numberSchemas, `${whole} ${least} ${most}`, () =>
    (whole ? z.int() : z.number()).min(least).max(most),
  );
}

function settingSchema(key: string, byDefault: unknown, range: Range | undefined): z.ZodType {
  const words = allowedValues(key);
  if (key === "auto.offset.reset") {
    const values = [...words, "by_duration:PT1H"];
    return z.string().superRefine((input, context) => {
      if (words.includes(input) || BY_DURATION.test(input)) return;
      context.addIssue({ code: "invalid_value", values, input });
    });
  }
  if (key === ASSIGNORS) {
    return z.string().superRefine((input, context) => {
      const isKnown = (name: string) => STRATEGY_NAMES.some((known) => known === name.trim());
      if (input.split(",").every(isKnown)) return;
      context.addIssue({ code: "invalid_value", values: STRATEGY_NAMES, input });
    });
  }
  if (isThrottledRate(key)) return bytesPerSecondSchema;
  if (key.endsWith(".throttled.replicas"))
    return z
      .string()
      .regex(
        THROTTLED_LIST,
        'expected "*", or pairs of a partition and a broker such as "0:1,0:2"',
      );
  if (words.length > 0) return z.enum([...words]);
  if (range !== undefined) return numberSchema(range);
  return typeof byDefault === "boolean" ? z.boolean() : z.string();
}

export interface SettingSchemas {
  readonly [key: string]: z.ZodType;
}

/** A schema for each key of a configuration. */
export function settingSchemas(
  defaults: { readonly [key: string]: unknown },
  ranges: { readonly [key: string]: Range | undefined },
): SettingSchemas {
  const schemas: { [key: string]: z.ZodType } = {};
  for (const [key, value] of Object.entries(defaults)) {
    schemas[key] = settingSchema(key, value, ranges[key]);
  }
  return schemas;
}

export const BROKER_SETTINGS = settingSchemas(BROKER_DEFAULTS, BROKER_RANGES);

export const TOPIC_SETTINGS = settingSchemas(topicDefaults(BROKER_DEFAULTS), TOPIC_RANGES);
