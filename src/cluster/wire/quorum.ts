/** Bridges for the KRaft quorum: its voters, their progress and membership changes (KIP-853). */
import { bytesToText, textToBytes } from "../../protocol/bytes.ts";
import type { QuorumReplica } from "../../protocol/messages/quorum.ts";
import { Reader } from "../../protocol/reader.ts";
import { uuid } from "../../protocol/schema.ts";
import { Writer } from "../../protocol/writer.ts";
import { direct } from "./bridge.ts";

const METADATA_TOPIC = "__cluster_metadata";
const UUID_BYTES = 16;
const ANY_VERSION = { number: 0, flexible: true };

/** The model's directory names are short enough to be packed into a UUID. */
function directoryUuid(name: string): string {
  const bytes = new Uint8Array(UUID_BYTES);
  bytes.set(textToBytes(name).subarray(0, UUID_BYTES));
  return uuid.codec.read(new Reader(bytes), ANY_VERSION);
}

function directoryName(id: string): string {
  const writer = new Writer();
  uuid.codec.write(writer, id, ANY_VERSION);
  return bytesToText(writer.written()).replace(/\0+$/, "");
}

function written(replica: QuorumReplica) {
  return { ...replica, replicaDirectoryId: directoryUuid(replica.replicaDirectoryId) };
}

export const DescribeQuorum = direct("DescribeQuorum", (_request, _version, cluster) => [
  {},
  ({ currentVoters, observers, ...partition }) => ({
    topics: [
      {
        topicName: METADATA_TOPIC,
        partitions: [
          {
            partitionIndex: 0,
            ...partition,
            currentVoters: currentVoters.map(written),
            observers: observers.map(written),
          },
        ],
      },
    ],
    nodes: currentVoters.map(({ replicaId }) => ({
      nodeId: replicaId,
      listeners: [{ name: "CONTROLLER", ...cluster.controller(replicaId) }],
    })),
  }),
]);

export const AddRaftVoter = direct("AddRaftVoter", ({ voterId, voterDirectoryId }) => [
  { voterId, voterDirectoryId: directoryName(voterDirectoryId) },
  (response) => response,
]);

export const RemoveRaftVoter = direct("RemoveRaftVoter", ({ voterId, voterDirectoryId }) => [
  { voterId, voterDirectoryId: directoryName(voterDirectoryId) },
  (response) => response,
]);
