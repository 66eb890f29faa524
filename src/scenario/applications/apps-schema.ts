/** The schema of `apps:` and `checks:`, which run the user's own unmodified code. */

import * as z from "zod";
import { durationSchema } from "../schema/duration-schema.ts";
import { addressFields } from "./address-schema.ts";

const WORD = /^[a-z]([a-z0-9-]*[a-z])?$/;

export const RESTART_POLICY = /^(no|always|unless-stopped|on-failure(:\d+)?)$/;

function startFields(wrap: <T extends z.ZodType>(schema: T) => T) {
  return {
    dependsOn: z
      .record(z.string(), z.enum(["ready", "completed"]))
      .optional()
      .describe(
        "The applications that must be `ready`, or have `completed`, before this one first starts, as in `{ migrate: completed }`. It waits for up to its `ready` time",
      ),
    restartPolicy: z
      .string()
      .regex(RESTART_POLICY, "expected no, always, unless-stopped, on-failure or on-failure:3")
      .optional()
      .describe(
        "Whether an instance that exits by itself starts again, as in Compose: `no`, `always`, `unless-stopped`, `on-failure`, or `on-failure:3` for up to three restarts. Without it, every failure is followed by a restart, and so is a service's clean exit under faults if the scenario has `effects`. An instance that a fault has killed always starts again",
      ),
    restart: wrap(durationSchema())
      .default("1s")
      .describe(
        "The delay before a failed instance is restarted. Three equal failures without a fault count as a crash loop",
      ),
    maxRestart: wrap(durationSchema())
      .default("30s")
      .describe("The `restart` delay doubles with each failure in a row, up to this limit"),
  };
}

export function appsSchema(wrap: <T extends z.ZodType>(schema: T) => T) {
  return z
    .array(
      z.strictObject({
        module: z
          .string()
          .min(1)
          .describe(
            "The application's entry point, relative to the scenario: a JavaScript or TypeScript file, a jar, a `.args` file, or a Maven or Gradle folder. With a `command`, it is the working directory and can be left out",
          ),
        command: z
          .array(z.string())
          .min(1)
          .optional()
          .describe(
            "Any Linux program and its arguments, such as `[python3, service.py]`. A name without a slash is looked up on your `PATH`. Without a `module`, it starts in the scenario's folder",
          ),
        name: z
          .string()
          .regex(WORD, "expected lowercase letters, digits and hyphens, ending in a letter")
          .optional()
          .describe(
            "The name of the application. With `service`, its instances are `service1`, `service2` and so on, which faults can target. The default is the name of the module, of a command's first argument that looks like a file, or else of its program",
          ),
        note: z
          .string()
          .optional()
          .describe("Text that every result shows after the application's name"),
        count: wrap(z.int().min(1).max(100))
          .default(1)
          .describe("The number of instances, each on a machine of its own"),
        env: z
          .record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String))
          .default({})
          .describe(
            "The application's environment variables. It also gets `KAFKA_BROKERS`, `HOSTNAME` and `NODE_ENV=production`, and a command gets a `PATH` that finds the same tools as yours",
          ),
        envFile: z
          .union([z.string().min(1), z.array(z.string().min(1))])
          .optional()
          .describe(
            "One or more files with variables, in the format of Compose's `env_file` and relative to the scenario. A later file overrides an earlier one, and `env` overrides all. Their values are treated as [secrets](your-project.md#secrets)",
          ),
        ...addressFields(),
        args: z.array(z.string()).default([]).describe("The application's command-line arguments"),
        ...startFields(wrap),
        ready: wrap(durationSchema())
          .default("2m")
          .describe(
            "The load and the faults wait up to this long until the application listens and its consumers have positions. With `0s`, everything starts together",
          ),
        idle: wrap(durationSchema())
          .optional()
          .describe(
            "After the load, the applications are stopped once they have been idle for this long. Set it above the longest time for which this one delays a record",
          ),
        load: wrap(z.boolean())
          .default(false)
          .describe(
            "Marks an application that generates the load. It gets SIGTERM when the load ends, while the others run until they are idle",
          ),
      }),
    )
    .default([])
    .describe("Your own applications, which run unmodified inside the trial");
}

/** Modules that check the contents of the topics at the end of a trial. */
export function checksSchema() {
  return z
    .array(z.string().min(1))
    .default([])
    .describe(
      "The paths of your own checks. Each is a module that exports a function, which receives all records by topic at the end and throws if they are wrong",
    );
}

/** Application names whose instances would have the names of other machines, such as `b1` or `p1`. */
export const RESERVED_NAME = /^(b|zk|ctl|p|c|t|s|check|http|internet)$/;

/** Derives a valid machine name from the first argument that looks like a file, or else from the program. */
export function nameOfCommand(command: readonly string[]): string {
  const script = command.slice(1).find((word) => /^[\w./][\w./-]*\.[a-z]+$/.test(word));
  return nameOfModule(script ?? command[0] ?? "");
}

/** Derives a valid machine name from the module's base name. */
export function nameOfModule(module: string): string {
  const file = module.split(/[\\/]/).pop() as string;
  const word = file
    .replace(/\..*$/, "")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-");
  return /^[a-z]/.test(word) ? word.replace(/[-0-9]+$/, "") : "app";
}

export function hostViewSchema() {
  return z
    .enum(["fixed", "real"])
    .optional()
    .describe(
      "What applications and client drivers see of your machine. With `fixed`, the default, their paths, `PATH`, time zone and locale are the same everywhere. With `real`, they see yours, and a failure may not repeat in another folder",
    );
}
