/** A real quorum leader stays while a majority fetches, and a voter follows it while it responds. */
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { formatTime, MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import type { Report, VoterState } from "../decode/probe-reports.ts";
import type { Message, Peer } from "../network/broker-traffic.ts";
import { readRequest, readResponse } from "../network/fetch-exchanges.ts";
import type { NodeParts, NodeRules } from "./node-rules.ts";

const { Fetch } = WIRE_APIS;
const LONG_AGO = Number.NEGATIVE_INFINITY;

export class ElectionCauses implements NodeRules {
  readonly #parts: NodeParts;
  readonly #timeout: Micros;
  /** The Fetch requests of the last timeout, oldest first. Only a resignation needs them decoded. */
  readonly #fetches = new Map<Message, { readonly at: Micros; response?: Message }>();
  #state: VoterState | null = null;
  /** The epoch that it has resigned from in this turn, or -1. */
  #resigned = -1;
  /** A controller resigns after an exception, which other checks are about. */
  #failedAt = LONG_AGO;
  /** When its leader last responded, and when it last did so with a new high watermark. */
  #heardAt = LONG_AGO;
  #advancedAt = LONG_AGO;
  #changedAt: Micros = 0;
  #isEpochEnding = false;
  /** Identifies the last QuorumLeaderHeard step. */
  #observed = "";

  constructor(parts: NodeParts) {
    this.#parts = parts;
    this.#timeout = parts.config["controller.quorum.fetch.timeout.ms"] * MILLISECOND;
  }

  served(message: Message, request?: Message): void {
    const exchange = request && this.#fetches.get(request);
    if (exchange !== undefined) exchange.response = message;
    else if (message.type === "EndQuorumEpoch.request") this.#isEpochEnding = true;
    else if (message.type === "FetchMetadata.request") {
      this.#forgetOldFetches();
      this.#fetches.set(message, { at: this.#parts.clock.now });
    }
  }

  heard({ type }: Message, peer: Peer): void {
    if (type !== "FetchMetadata.response" && type !== "FetchSnapshot.response") return;
    const { shadow, clock } = this.#parts;
    if (peer.node === shadow.view.quorum.voters.get(this.#state?.leader ?? -1)?.node)
      this.#heardAt = clock.now;
  }

  logged(line: string): void {
    if (line.startsWith("ERROR ") && /fault/i.test(line)) this.#failedAt = this.#parts.clock.now;
  }

  reported(state: Report): void {
    if (state.kind !== "voter") return;
    const before = this.#state;
    this.#state = state;
    if (state.vote !== before?.vote) this.#changedAt = this.#parts.clock.now;
    if (state.role === before?.role && state.epoch === before.epoch) {
      if (state.highWatermark > before.highWatermark) this.#advancedAt = this.#heardAt;
      return;
    }
    if (before?.role === "leader" && state.role === "resigned") this.#resigned = state.epoch;
    const stands = state.role === "prospective" || state.role === "candidate";
    if (before?.role === "follower" && stands && !this.#isEpochEnding) {
      const silence = this.#parts.clock.now - this.#advancedAt;
      const isEarly = silence < 0.9 * this.#timeout;
      this.#parts.caused(
        isEarly
          ? `started an election ${formatTime(silence)} after a response from its leader`
          : null,
      );
    }
    this.#changedAt = this.#parts.clock.now;
    this.#advancedAt = LONG_AGO;
    this.#isEpochEnding = false;
  }

  /** The log lines of a turn follow its reports. */
  turnEnded(): void {
    this.#observeLeader();
    const epoch = this.#resigned;
    if (epoch < 0) return;
    this.#resigned = -1;
    const { clock, caused, id } = this.#parts;
    const voters = this.#voters();
    if (clock.now - this.#failedAt < this.#timeout || !voters.includes(id)) return;
    this.#forgetOldFetches();
    const fetchers = [...this.#fetches].map(([request, { response }]) =>
      followerIn(epoch, request, response),
    );
    const heard = voters.filter((one) => one === id || fetchers.includes(one)).length;
    const isEarly = heard > 1 && 2 * heard > voters.length;
    caused(
      isEarly
        ? `resigned in epoch ${epoch}, although ${heard} of ${voters.length} voters were in contact within the fetch timeout`
        : null,
    );
  }

  /** The fetch timeout starts over with each response, role and vote. */
  #observeLeader(): void {
    const { id, shadow, observe } = this.#parts;
    const latest = `${Math.max(this.#heardAt, this.#changedAt)} ${shadow.view.quorum.voterIds}`;
    if (this.#state?.role !== "follower" || latest === this.#observed) return;
    this.#observed = latest;
    const isVoter = this.#voters().includes(id);
    const fetchTimeoutMs = this.#timeout / MILLISECOND;
    observe({ kind: "QuorumLeaderHeard", controller: id, isVoter, fetchTimeoutMs });
  }

  /** Empty if the voters in its own log are not the committed ones. */
  #voters(): readonly number[] {
    const { quorum } = this.#parts.shadow.view;
    const records = quorum.voter(this.#parts.id).log.flatMap((batch) => batch.records);
    const own =
      records.findLast((one) => one.type === "Voters")?.voters.map(({ voterId }) => voterId) ?? [];
    if (`${own}` !== `${quorum.voterIds}`) return [];
    return own.length > 0 ? own : [...quorum.voters.keys()];
  }

  #forgetOldFetches(): void {
    for (const [request, { at }] of this.#fetches) {
      if (this.#parts.clock.now - at <= this.#timeout) return;
      this.#fetches.delete(request);
    }
  }
}

/** Returns the sender of a Fetch request that the leader of the epoch has accepted, or else -1. */
function followerIn(epoch: number, request: Message, response: Message | undefined): number {
  if (response === undefined) return -1;
  const { body, version } = readRequest(Fetch, request);
  const result = readResponse(Fetch, version, response).responses[0]?.partitions[0];
  const isAccepted =
    body.topics[0]?.partitions[0]?.currentLeaderEpoch === epoch &&
    result?.errorCode === ErrorCode.NONE &&
    result.divergingEpoch.epoch < 0 &&
    result.snapshotId.epoch < 0;
  return isAccepted ? Math.max(body.replicaId, body.replicaState.replicaId) : -1;
}
