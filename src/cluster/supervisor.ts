/**
 * Starts processes again that have ended themselves, as whoever runs Kafka has it done: controllers and
 * brokers of KRaft end where their state contradicts what they hear [KRA-5]. What a fault has ended stays
 * down.
 */
import type { QuorumNodeHalted } from "../model/kafka/quorum/observations.ts";
import { SECOND, type World } from "../sim/index.ts";

const PAUSE = SECOND;

export function supervise(world: World): void {
  world.observers.on<QuorumNodeHalted>("QuorumNodeHalted", (_o, id, at) => {
    const node = world.node(id);
    const { incarnation } = node;
    world.at(at + PAUSE, () => {
      if (node.powered && node.incarnation === incarnation) world.start(node);
    });
  });
}
