/** A container of a Compose file or a Kubernetes workload, and the Kafka node that it may run. */
import type { NodeUnit } from "../deployment.ts";
import type { ConfiguredNode } from "../node-settings.ts";
import type { Entry } from "../text/properties.ts";
import type { ZooKeeperContainer } from "./ensemble.ts";

export interface Container extends Pick<ZooKeeperContainer, "zooKeeperFile"> {
  readonly name: string;
  readonly unit: NodeUnit;
  /** Present if a workload states it. */
  readonly namespace?: string | undefined;
  /** The names by which other containers reach it. */
  readonly hosts: readonly string[];
  /** The Services that select its pod. */
  readonly services?: readonly string[];
  readonly line: number;
  /** Empty if the image is built, or named in another file. */
  readonly image: string;
  readonly isBuilt?: boolean;
  /** The entry point, the command and the scripts that they run. Empty if the image's own are used. */
  readonly command: Entry;
  /** The names of the scripts that `command` includes. */
  readonly scripts: readonly string[];
  readonly replicas: number;
  readonly environment: readonly Entry[];
  /** The settings in a mounted `server.properties`. */
  readonly mounted: readonly Entry[];
  /** Parts of its definition that could not be read. */
  readonly unread: readonly string[];
}

/** A broker or a controller. */
export interface KafkaNode<Of extends Container = Container> extends ConfiguredNode {
  readonly container: Of;
  /** Variables that the image does not pass on to Kafka. */
  readonly ignored: readonly Entry[];
}
