/**
 * Runs Java programs, both applications and real Kafka brokers, on simulated machines.
 *
 * A JVM is the process of a `World` node, so every fault applies to it automatically: kills,
 * pauses, power loss, slowness, clock skew and partitions.
 *
 *     const world = new World({ seed });
 *     world.addNode({
 *       name: "b1",
 *       group: "broker",
 *       factory: (context) => new Jvm({
 *         context,
 *         folder: join(trial, "b1"),              // survives restarts; the JVM runs in its `disk` subfolder
 *         commandLine: ["-Xmx256m", "-cp", jars, "kafka.Kafka", "server.properties"],
 *         hosts: hostsOf(world),
 *         network: tcpOf(world, context),          // TCP between the world's machines
 *         startsIn: SECOND,
 *         printed: (text, stream) => ...,
 *         exited: () => context.exit(),
 *         disk,                                   // a `DiskOfJvm`, which handles syncs and power loss
 *       }),
 *     });
 *     ...
 *     world.close();                              // kills any JVM that is still running
 *
 * `JvmDisk` applies power loss to real files. `installation()` finds Java and the agent, or throws
 * `NoJava` with a message for the user. `cachedImage` saves a JVM after a warm-up, and a `Jvm` with
 * that `image` starts in milliseconds. `../protocol.ts` describes the messages between a JVM
 * and the simulator.
 */

export { INODES, JvmDisk } from "./disk.ts";
export { NoImage, type WarmUp } from "./image.ts";
export { cachedImage, cachedSmallImage, type ImageReporter } from "./image-cache.ts";
export { installation } from "./installation.ts";
export { type DiskOfJvm, Jvm, type JvmNetwork, type JvmOptions } from "./jvm.ts";
export { warmTrialFolder } from "./native-processes.ts";
export type { JvmImage } from "./process.ts";
export { NoJava } from "./run-tool.ts";
export { addressOfNode, hostsOf, tcpOf } from "./tcp.ts";
