/** The report's entry point, which lists the pages of the extensions. */

import { AuditPage } from "../../extensions/audit/screens/audit-page.tsx";
import type { AuditReport } from "../../extensions/audit/screens/audit-report.ts";
import { startPage } from "../../src/ui/report/page/start.tsx";

startPage([{ slot: "audit", render: (report) => <AuditPage report={report as AuditReport} /> }]);
