/**
 * After an ordinary fault the runs go on, and the status tells the truth. All replicas have the request bound of production.
 * Suites share a file so that they wait side by side. The ones that wait longest come first.
 */
import "./goes-on/ledger.ts";
import "./goes-on/calendar.ts";
import "./goes-on/crashes.ts";
import "./goes-on/webhooks.ts";
import "./goes-on/results.ts";
import "./goes-on/edits.ts";
