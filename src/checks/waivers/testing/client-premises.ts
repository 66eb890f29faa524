/** For each waiver in rows/clients.ts: the same situation with and without its premise. */

import type { CLIENT_WAIVERS } from "../rows/clients.ts";
import { CONSUMER_PREMISES } from "./consumer-premises.ts";
import { GROUP_PREMISES } from "./group-premises.ts";
import type { PremiseCases } from "./premises.ts";
import { PRODUCER_PREMISES } from "./producer-premises.ts";
import { TRANSACTION_PREMISES } from "./transaction-premises.ts";

export const CLIENT_PREMISES: PremiseCases<typeof CLIENT_WAIVERS> = {
  ...PRODUCER_PREMISES,
  ...CONSUMER_PREMISES,
  ...GROUP_PREMISES,
  ...TRANSACTION_PREMISES,
};
