/** The schema of `rollout:`, an operator's steps for migrating, reverting or upgrading real Kafka. */
import * as z from "zod";
import { DEFAULT_PATIENCE } from "../../faults/waiting.ts";
import { SECOND } from "../../sim/index.ts";
import { durationSchema } from "../schema/duration-schema.ts";

const servers = z
  .string()
  .regex(
    /^(brokers|controllers|zookeeper|(b|ctl|zk)\d+)$/,
    "expected brokers, controllers, zookeeper or one server, such as b1",
  );
const release = z.union([z.string(), z.number()]).transform(String).pipe(z.string());
const path = z
  .string()
  .regex(/^(\/[\w.<>%*@:=+-]+)+$/, "expected a znode's path, such as /migration");
const mode = z.enum(["zookeeper", "migration", "kraft"]);

export const featureLevelsSchema = z.record(
  z.string().regex(/^[a-z.]+\.version$/, "expected a feature such as metadata.version"),
  z.int().min(0).max(32_767),
);

const ACTIONS = {
  start: servers.describe("Starts servers that are new or retired"),
  retire: servers.describe("Shuts servers down. Only `start` brings them back"),
  roll: servers.describe(
    "Restarts servers one at a time, and waits for a healthy cluster before and after each",
  ),
  until: z
    .enum(["dual-write", "finalized", "leaders"])
    .describe(
      "Waits until KRaft is in charge and ZooKeeper has caught up, until the migration is finalized, or until each partition has a running leader",
    ),
  wait: durationSchema().describe("Lets the load run for this long"),
  features: z
    .union([release, featureLevelsSchema])
    .describe(
      "Sets the feature levels, like `kafka-features.sh`. It is a release, `target`, or a map from features to levels",
    ),
  "create-znode": path.describe("Creates a znode without data"),
  "delete-znode": path.describe("Deletes a znode, if it exists"),
  "set-znode": path.describe("Overwrites a znode with `data`"),
};

export const ACTION_NAMES = Object.keys(ACTIONS) as readonly (keyof typeof ACTIONS)[];

const stepSchema = z
  .strictObject({
    name: z
      .string()
      .regex(/^[a-z][a-z0-9-]*$/, "expected lowercase letters, digits and dashes")
      .describe("A name by which faults can wait for the step. They can also use its number"),
    ...ACTIONS,
    mode: mode.describe(
      "The mode in which `roll` restarts the servers. With `migration`, they are configured for both control planes",
    ),
    kafka: release.describe("The release on which `roll` restarts the servers, or `target`"),
    protocol: release.describe(
      "The `inter.broker.protocol.version` with which `roll` restarts brokers in ZooKeeper mode. It is a release, `target`, or `current` for the one that each broker has been using",
    ),
    data: z.string().describe("The data for `set-znode`"),
  })
  .partial();

const fileSchema = z.strictObject({
  name: z.string().describe("The name that the runbook gives the file"),
  properties: z
    .record(z.string(), z.string())
    .describe("Its settings. A value that may be a secret is `<hidden>`"),
});

export const rolloutSchema = z
  .strictObject({
    controllers: z
      .int()
      .min(1)
      .max(7)
      .optional()
      .describe("The number of KRaft controllers that a ZooKeeper cluster migrates to"),
    target: release
      .optional()
      .describe("The release that `target` stands for in the steps. The default is the newest"),
    patience: durationSchema()
      .default(`${DEFAULT_PATIENCE / SECOND}s`)
      .describe("How long the operator waits for any one thing before the rollout counts as stuck"),
    search: z
      .boolean()
      .optional()
      .describe("Adds faults during the steps. Consecutive seeds cover steps and kinds evenly"),
    workarounds: z
      .boolean()
      .optional()
      .describe(
        "If a known cause has blocked a step for a sixth of `patience`, the trial reports it, restarts the servers that its workaround names, and goes on. It is on by default only with `search`",
      ),
    files: z
      .record(z.string(), fileSchema)
      .optional()
      .describe(
        "The files of brokers and controllers that the steps edit and Kafka validates. `--config` fills it in",
      ),
    steps: z
      .array(stepSchema)
      .min(1)
      .describe("The steps, which run in order from the start of the load. Each has one action"),
  })
  .describe(
    "Changes the mode or the release of real Kafka under load. The load and the faults outlast `duration` until the last step is complete",
  );

export type RolloutPlan = z.output<typeof rolloutSchema>;
export type RolloutStep = z.output<typeof stepSchema>;
export type NodeMode = z.output<typeof mode>;
