/** The checkers' interface to the rest of the project. */

export type { AnalysisOptions, HistoryAnalysis, HistoryStatistics } from "./analysis.ts";
export { analysis } from "./analysis.ts";
export type { AnomalyName } from "./anomaly.ts";
export { ANOMALIES, ANOMALY_NAMES } from "./anomaly.ts";
export type { Evidence, Finding, FindingList } from "./findings.ts";
export { READS_UNCOMMITTED } from "./findings.ts";
export type { IndexedHistory } from "./indexed-history.ts";
export type { CheckOptions, HistoryVerdict, JudgedAnomaly } from "./verdict.ts";
export { allowedAnomalies, checkHistory, judge } from "./verdict.ts";
export type { KeyOrder, VersionOrders } from "./version-order.ts";
