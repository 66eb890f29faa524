/** For each waiver about clients: the same situation with and without its premise. */

import { CONSUMER_PREMISES } from "./consumer-premises.ts";
import { GROUP_PREMISES } from "./group-premises.ts";
import type { PremiseCases } from "./premises.ts";
import { PRODUCER_PREMISES } from "./producer-premises.ts";
import { TRANSACTION_PREMISES } from "./transaction-premises.ts";

export const CLIENT_PREMISES: PremiseCases = {
  ...PRODUCER_PREMISES,
  ...CONSUMER_PREMISES,
  ...GROUP_PREMISES,
  ...TRANSACTION_PREMISES,
};
