/** A network that delivers a message only when a step requests it. */
import type {
  ControllerRequest,
  ControllerResponseBody,
  QuorumApi,
} from "../../../../src/model/protocol/controller-service.ts";
import { formatError } from "../errors.ts";

type Request = ControllerRequest<QuorumApi>;
type Response = ControllerResponseBody[QuorumApi];

/** A request and its progress. */
interface Exchange {
  readonly arrive: (reply: (response: Response) => void) => void;
  readonly answered: (response: Response | null) => void;
  response: Response | null;
  description: string;
}

const WAITING = "waiting";

export class ManualNetwork {
  /** Keyed by link, such as `1>2`. A new request replaces the previous one. */
  readonly #exchanges = new Map<string, Exchange>();

  /** The links with a request or response in flight. */
  get busyLinks(): string[] {
    return [...this.#exchanges]
      .filter(([, { description }]) => description !== WAITING)
      .map(([link]) => link);
  }

  send(link: string, request: Request, ends: Pick<Exchange, "arrive" | "answered">): void {
    this.#exchanges.set(link, { ...ends, response: null, description: ofRequest(request) });
  }

  deliver(link: string): void {
    const exchange = this.#exchanges.get(link) as Exchange;
    if (exchange.response !== null) {
      this.answer(link, exchange.response);
      return;
    }
    exchange.description = WAITING;
    exchange.arrive((response) => {
      exchange.response = response;
      exchange.description = ofResponse(response);
    });
  }

  /** A null response means that the connection was lost. */
  answer(link: string, response: Response | null): void {
    const exchange = this.#exchanges.get(link);
    this.#exchanges.delete(link);
    exchange?.answered(response);
  }

  state(): string[] {
    return [...this.#exchanges].map(([link, { description }]) => `${link} ${description}`).sort();
  }
}

function ofRequest({ api, body }: Request): string {
  switch (api) {
    case "Vote":
      return `${body.preVote ? "preVote" : "vote"}=${body.candidateEpoch} end=${body.lastOffset}@${body.lastOffsetEpoch}`;
    case "BeginQuorumEpoch":
      return `begin=${body.leaderEpoch}`;
    case "EndQuorumEpoch":
      return `resign=${body.leaderEpoch} successors=${body.preferredSuccessors}`;
    case "FetchMetadata":
      return `fetch=${body.currentLeaderEpoch} end=${body.fetchOffset}@${body.lastFetchedEpoch}`;
    default:
      return api;
  }
}

function ofResponse(response: Response): string {
  const common = `answer=${formatError(response.errorCode)} leader=${response.leaderId}@${response.leaderEpoch}`;
  if ("voteGranted" in response) return `${common} granted=${response.voteGranted}`;
  if (!("records" in response)) return common;
  const { highWatermark, divergingEpoch: diverging } = response;
  const records = response.records.reduce((count, batch) => count + batch.records.length, 0);
  const where = diverging === null ? "" : ` diverging=${diverging.endOffset}@${diverging.epoch}`;
  return `${common} highWatermark=${highWatermark} records=${records}${where}`;
}
