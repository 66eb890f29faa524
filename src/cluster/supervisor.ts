/**
 * Restarts processes that halt on their own, as a process supervisor would. KRaft controllers and
 * brokers halt when their state contradicts the quorum's [KRA-5], and a broker halts if it cannot reach
 * ZooKeeper at startup. A process that a fault ended stays down.
 */
import { SECOND, type World } from "../sim/index.ts";

const PAUSE = SECOND;

export function supervise(world: World): void {
  world.observers.on("QuorumNodeHalted", (_o, id, at) => {
    const node = world.node(id);
    const { incarnation } = node;
    world.at(at + PAUSE, () => {
      if (node.powered && !node.staysDown && node.incarnation === incarnation) world.start(node);
    });
  });
}
