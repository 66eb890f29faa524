/** A replica that a replication throttle keeps behind (KIP-73). */
import { defineCause } from "../cause.ts";
import { SLOW_FOLLOWERS, waiveSlowFollowers } from "../shared/slow-followers.ts";
import { ThrottleBudgets } from "../shared/throttle-budgets.ts";

export const THROTTLED = defineCause({
  name: "throttled",
  clause: "C-31",
  reason: "a replication throttle keeps a replica behind",
  fact: "every replica outside the ISR follows the leader, it or its leader is listed as throttled and has a rate, and that broker has recently used up its rate",
  reach:
    "the convergence of that partition, for as long as all of that is true, and its writes and reads if records that the whole ISR has are still above the high watermark, or the ISR is too small for the marker of an open transaction",
  remedies: ["no-throttle"],
  waives: SLOW_FOLLOWERS,
  watch(context) {
    const budgets = context.use(ThrottleBudgets);
    const { settings } = context.shadow.view;
    let isOpen = false;
    settings.onChanged(() => {
      if (isOpen || !settings.hasThrottles) return;
      isOpen = true;
      waiveSlowFollowers(context, (...follower) => budgets.whyHeld("committed", ...follower));
    });
  },
});
