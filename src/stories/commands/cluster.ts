/** The `cluster` command, such as `cluster brokers=3 seed=1 min.insync.replicas=2`. */

import { type ClusterSpec, clusterSpec } from "../../cluster/backend.ts";
import { ModelDriver } from "../../cluster/driver/model-driver.ts";
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { VARIANTS } from "../../model/variants/registry.ts";
import {
  brokerDefaultsOf,
  findRelease,
  KAFKA_RELEASES,
} from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUT_NAMES } from "../../scenario/cluster/timeouts.ts";
import { REALISTIC_DATE } from "../../sim/index.ts";
import { Arguments, noSuch, StoryError } from "../arguments.ts";
import { Session } from "../session.ts";

export function readCluster(text: string) {
  const args = new Arguments(text);
  if (args.command !== "cluster") throw new StoryError('the first command must be "cluster"');
  const timeouts = args.choice("timeouts", TIMEOUT_NAMES, "default");
  const variant = args.option("variant");
  if (variant !== null && !Object.hasOwn(VARIANTS, variant)) {
    throw noSuch("variant", variant, Object.keys(VARIANTS));
  }
  const seed = args.option("seed") ?? "1";
  const kafka = args.choice(
    "kafka",
    KAFKA_RELEASES.map(({ name }) => name),
    null,
  );
  const release = kafka === null ? undefined : findRelease(kafka);
  const controllers = args.number("controllers", release?.modes[0] === "kraft" ? 3 : 0);
  const spareBrokers = args.number("spare", 0);
  const servers = {
    brokers: args.number("brokers", 3) + spareBrokers,
    controllers,
    voters: args.number("voters", controllers),
    combined: args.option("combined") === "true",
    zookeeper: controllers > 0 ? 0 : args.number("zookeeper", 3),
    config: {
      ...(release && brokerDefaultsOf({ release, from: null })),
      ...args.configuration(BROKER_DEFAULTS),
    },
  } as Partial<ClusterSpec["cluster"]>;
  args.finish();
  const spec: ClusterSpec = { ...clusterSpec(servers, timeouts), spareBrokers };
  return { spec, seed, variant, kafka };
}

/** A session on the model. It has not booted yet. */
export function modelSession(text: string): Session<ModelDriver> {
  const { spec, seed, variant } = readCluster(text);
  // A later command may set a clock back by any amount.
  return new Session(new ModelDriver(spec, { seed, variant, startDate: REALISTIC_DATE }));
}

/** Boots the cluster and returns the line that `cluster` prints. */
export function boot({ driver }: Session): string[] {
  driver.boot();
  const { brokers, zooKeepers, controllers } = driver.cluster;
  const count = ({ length }: readonly unknown[], noun: string) =>
    length === 0 ? [] : `${length} ${noun}${length === 1 ? "" : "s"}`;
  const parts = [
    count(brokers, "broker"),
    count(controllers, "controller"),
    count(zooKeepers, "ZooKeeper server"),
  ].flat();
  if (controllers.length > 0) parts.push(`active controller ${driver.controller()}`);
  else if (brokers.length > 0) parts.push(`controller ${driver.controller()}`);
  return [parts.join(", ")];
}
