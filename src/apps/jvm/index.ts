/**
 * Java programs on simulated machines: applications, and Kafka's own brokers.
 *
 * A JVM is a process of a node of `World`. The node's factory makes it, and all that the world does to processes (kill,
 * pause, power off, slow down, skew of clocks, cuts) reaches it by itself:
 *
 *     const world = new World({ seed });
 *     world.addNode({
 *       name: "b1",
 *       group: "broker",
 *       factory: (context) => new Jvm({
 *         context,
 *         folder: join(trial, "b1"),              // kept over lives; the JVM works in `disk` in it
 *         words: ["-Xmx256m", "-cp", jars, "kafka.Kafka", "server.properties"],
 *         hosts: hostsOf(world),
 *         network: tcpOf(world, context),          // bytes between the machines of the world
 *         startsIn: SECOND,
 *         printed: (text, stream) => ...,
 *         exited: () => context.exit(),
 *         disk,                                   // a `DiskOfJvm`: syncs, and what a loss of power takes away
 *       }),
 *     });
 *     ...
 *     world.close();                              // no JVM outlives its world
 *
 * `JvmDisk` takes from files what a loss of power takes. `installation()` finds Java and the agent, or throws
 * `NoJava` with a sentence for the user. `protocol.ts` says what crosses the pipes between a JVM and the simulator.
 */

export { JvmDisk } from "./disk.ts";
export { installation, NoJava } from "./installation.ts";
export { type DiskOfJvm, Jvm, type JvmNetwork, type JvmOptions } from "./jvm.ts";
export { addressOfNode, hostsOf, tcpOf } from "./tcp.ts";
