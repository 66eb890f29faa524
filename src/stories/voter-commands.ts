/** Commands about KRaft: who votes in its quorum (KIP-853), and which brokers are registered. */

import { controllerId, controllerName } from "../observe/state/roles.ts";
import { errorName } from "../protocol/errors.ts";
import { SECOND, type SimNode } from "../sim/index.ts";
import { type Arguments, StoryError } from "./arguments.ts";
import { readTopics } from "./narrator.ts";
import type { Universe } from "./universe.ts";

/** `add-voter ctl4`, `remove-voter ctl1`: as an operator does, with the disk that the quorum knows of. */
export function voterCommand(universe: Universe, args: Arguments): string[] {
  const name = args.word("a controller");
  const place = universe.controllers.findIndex((node) => (node.also ?? node).name === name);
  if (place < 0) throw new StoryError(`no controller ${name} in a cluster of KRaft`);
  universe.narrator.begin(readTopics(args));
  const voterId = controllerId(place + 1);
  const broker = universe.administrator;
  const known = universe.ask(broker, "DescribeQuorum", {});
  const { currentVoters = [], observers = [] } = known ?? {};
  const adds = args.command === "add-voter";
  const replicas = adds ? [...currentVoters, ...observers] : currentVoters;
  const replica = replicas.findLast(({ replicaId }) => replicaId === voterId);
  const voter = { voterId, voterDirectoryId: replica?.replicaDirectoryId ?? "" };
  const api = adds ? "AddRaftVoter" : "RemoveRaftVoter";
  const answer = universe.ask(broker, api, voter, 10 * SECOND);
  const code = answer?.errorCode ?? known?.errorCode ?? -1;
  const outcome = answer === null ? "no answer" : code === 0 ? "done" : errorName(code);
  return [...universe.narrator.end(), `${name}: ${outcome}`];
}

/** `unregister b2`: an operator gives up a broker that is gone for good. */
export function unregisterCommand(universe: Universe, args: Arguments): string[] {
  const name = args.word("a broker");
  const brokerId = Number(/^b(\d+)$/.exec(name)?.[1] ?? Number.NaN);
  if (Number.isNaN(brokerId)) throw new StoryError(`expected a broker such as b2, not ${name}`);
  universe.narrator.begin(readTopics(args));
  const answer = universe.ask(universe.administrator, "UnregisterBroker", { brokerId });
  const code = answer?.errorCode ?? -1;
  return [...universe.narrator.end(), code === 0 ? "unregistered" : errorName(code)];
}

/** One line per controller: what it takes itself for. */
export function showQuorum({ controllers, view }: Universe): string[] {
  const rolesOf = ({ running, paused }: SimNode, id: number) => {
    if (!running) return "down";
    if (paused) return "paused";
    const { role, epoch, leader, hasVote } = view.quorum.voter(id);
    const vote = hasVote ? "" : ", without a vote";
    if (role === "leader") return `leads epoch ${epoch}${vote}`;
    if (role === "follower") return `follows ${controllerName(leader)}${vote}`;
    return `looks for a leader${vote}`;
  };
  return controllers.map((node, i) => {
    const id = controllerId(i + 1);
    return `${controllerName(id)} ${rolesOf(node, id)}`;
  });
}
