/** Lets promtool say when each alert has fired. */
import { parse, stringify } from "yaml";
import { complaintOf } from "../../chart/promtool.ts";
import { MINUTE, type Span } from "./plan.ts";
import type { Scrapes } from "./scrapes.ts";

/** From its beginning to its end. If it begins again, that is another one. */
export interface Alert extends Span {
  name: string;
  labels: Record<string, string>;
}

/** As in manifests/kubernetesControlPlane-prometheusRule.yaml of prometheus-operator/kube-prometheus. */
export const KUBE_RULES = stringify({
  groups: [
    {
      name: "kubernetes",
      rules: [
        {
          alert: "KubeJobFailed",
          expr: 'kube_job_failed{job="kube-state-metrics"} > 0',
          for: "15m",
        },
        {
          alert: "KubeControllerManagerDown",
          expr: 'absent(up{job="kube-controller-manager"} == 1)',
          for: "15m",
        },
      ],
    },
  ],
});

const FIRING = 'ALERTS{alertstate="firing"}';
/** 1 for each alert that begins, and 0 for each that ends. */
const CHANGES = `1 * (${FIRING} unless ${FIRING} offset 1m) or 0 * (${FIRING} offset 1m unless ${FIRING})`;

/** The clock of promtool begins at 0, so timestamps are moved there. A timestamp of 0 means never. */
function valuesOf(name: string, values: (number | undefined)[], begin: number): string {
  const shift = /^\w+_timestamp_seconds\b/.test(name) ? begin / 1000 : 0;
  return Array.from({ length: values.length + 1 }, (_, i) => {
    const value = values[i];
    if (value === undefined) return values[i - 1] === undefined ? "_" : "stale";
    return value === 0 ? 0 : (value - shift).toFixed(3);
  }).join(" ");
}

/** Each rule costs promtool time in each minute. So those go that read no series of this side, and so do all texts. */
function trimmed(file: string, { series }: Scrapes): string {
  const names = new Set(series.keys().map((one) => one.split("{")[0]));
  const isRead = (expr: string): boolean => {
    const recorded = /alert="(\w+)"/.exec(expr)?.[1];
    if (recorded !== undefined)
      return names.has(`lockedcron_job_alert_${recorded}_timestamp_seconds`);
    return expr.split(/\W/).some((word) => names.has(word));
  };
  const { groups } = parse(file) as { groups: { rules: { expr: string }[] }[] };
  for (const group of groups) {
    const read = group.rules.filter(({ expr }) => isRead(expr));
    group.rules = read.map((rule) => ({ ...rule, annotations: {} }));
  }
  return stringify({ groups });
}

/** promtool only prints values that a test does not expect. So it is told that no alert ever changes. */
export async function alertsOf(rules: readonly string[], scrapes: Scrapes): Promise<Alert[]> {
  const { begin, minutes } = scrapes;
  const series = Object.fromEntries(
    scrapes.series.entries().map(([name, values]) => [name, valuesOf(name, values, begin)]),
  );
  const asked = Array.from({ length: minutes }, (_, i) => ({ expr: CHANGES, eval_time: `${i}m` }));
  const files = rules.map((file) => trimmed(file, scrapes));
  const complaint = await complaintOf(files, [{ series, asked }], "1m");
  if (complaint === undefined) return [];
  const answers = [...complaint.matchAll(/, time: (\w+),\s+exp: nil\s+got: (.*)/g)];
  if (answers.length === 0 || complaint.includes(", err: ")) throw new Error(complaint);
  const alerts: Alert[] = [];
  const firing = new Map<string, Alert>();
  for (const [, duration = "", samples = ""] of answers) {
    const at = begin + minutesOf(duration) * MINUTE;
    for (const [, key = "", value] of samples.matchAll(/\{(.*?)\} ([01])E/g)) {
      if (value === "0") firing.get(key)!.to = at;
      else alerts.push(firing.set(key, alertOf(key, at)).get(key)!);
    }
  }
  return alerts;
}

function alertOf(text: string, from: number): Alert {
  const pairs = text.matchAll(/(\w+)="(.*?)"/g).map(([, name = "", value = ""]) => [name, value]);
  const labels: Alert["labels"] = Object.fromEntries(pairs);
  return { name: labels["alertname"]!, labels, from, to: Infinity };
}

const UNITS: Record<string, number> = { y: 525_600, w: 10_080, d: 1_440, h: 60, m: 1, s: 0 };

/** @param duration as in `1d2h3m` */
const minutesOf = (duration: string): number =>
  duration.matchAll(/(\d+)(\w)/g).reduce((sum, [, n, unit]) => sum + Number(n) * UNITS[unit!]!, 0);
