/** Tells an unread module that only uses a cluster from one that may define it or its topics. */
import { anyOf } from "../../../../scenario/settings/names/patterns.ts";
import { leavesOf, type Tree, textAt } from "../text/tree.ts";

/** Words for what watches a cluster or gives access to it. */
const NEIGHBOR = anyOf(
  `^(dashboard|monitor|alert|alarm|metric|exporter|acl|user|secret|client|consumer|producer)s?$
  ^(monitoring|alerting|observability|lag|grafana|datadog|prometheus|cloudwatch|ui|console|iam|dns)$`,
);
/** Words for a module that does more than one thing, or that is named after what it defines. */
const DEFINING = /^(with|and|stack|topics?|config\w*|settings)$/;
const ADDRESS_INPUT = /bootstrap|(^|[._])(brokers|servers|endpoints?|cluster_arn)$/;
const DEFINING_INPUT = anyOf(
  `(^|[._])(topics?|configs?|configuration|properties|settings|overrides|partitions)($|[._])
  replicas|replication|in_?sync|unclean|broker_|instance_type|storage|volume`,
);

/**
 * True if a module is named after a neighbor of Kafka, and has no input that could shape a cluster. A name
 * such as `monitoring-kafka` could be a cluster's, so it also needs the address of one. An address alone proves
 * nothing, because a module needs it to create topics too.
 */
export function onlyRefersToCluster(module: Tree): boolean {
  const words = nameOf(textAt(module, "source") ?? "").split(/[-_]/);
  const inputs = leavesOf(module).filter(({ name }) => !/^(tags|labels)\./.test(name));
  if (words.some((word) => DEFINING.test(word))) return false;
  if (inputs.some(({ name }) => DEFINING_INPUT.test(name))) return false;
  const hasAddress = inputs.some(
    ({ name, value }) => ADDRESS_INPUT.test(name) && !/^\d+$/.test(value),
  );
  return words.slice(hasAddress ? 0 : -1).some((word) => NEIGHBOR.test(word));
}

/** Returns the last part of a path or a URL, or the name in a registry's `namespace/name/provider`. */
function nameOf(source: string): string {
  const [, registered] = /^(?:\w[\w.-]*\/)?[\w-]+\/([\w-]+)\/\w+$/.exec(source) ?? [];
  const path = source.replace(/(\.git|\.zip)?\/?(\?.*)?$/, "");
  return (registered ?? path.slice(path.lastIndexOf("/") + 1)).toLowerCase();
}
