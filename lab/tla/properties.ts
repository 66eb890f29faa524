/**
 * The properties of the TLA+ modules. Holding in every reachable state proves one for the given
 * sizes.
 */
import { NO_NODE, type State } from "./state.ts";

export type Property = (state: State) => boolean;

/** Below the high watermark of any presumed leader, all members of its ISR have the same records. */
export function weakIsr(state: State): boolean {
  for (let replica = 0; replica < state.replicas; replica++) {
    if (!state.presumesLeadership(replica)) continue;
    if (!holdsCommitted(state, replica, state.isr(replica))) return false;
  }
  return true;
}

/** The same for the quorum's ISR: every exposed record is on every electable replica. */
export function strongIsr(state: State): boolean {
  for (let replica = 0; replica < state.replicas; replica++) {
    if (!state.presumesLeadership(replica)) continue;
    if (!holdsCommitted(state, replica, state.quorumIsr)) return false;
  }
  return true;
}

/** There is either no leader, or the leader is in the ISR. The module omits the first case. */
export function leaderInIsr(state: State): boolean {
  const { quorumLeader, quorumIsr } = state;
  return quorumLeader === NO_NODE || (quorumIsr & (1 << quorumLeader)) !== 0;
}

function holdsCommitted(state: State, leader: number, members: number): boolean {
  const watermark = state.highWatermark(leader);
  // An empty set satisfies this trivially.
  if (members !== 0 && state.logEnd(leader) < watermark) return false;
  for (let member = 0; member < state.replicas; member++) {
    if ((members & (1 << member)) === 0 || member === leader) continue;
    if (state.logEnd(member) < watermark) return false;
    for (let offset = 0; offset < watermark; offset++) {
      if (state.record(member, offset) !== state.record(leader, offset)) return false;
    }
  }
  return true;
}
