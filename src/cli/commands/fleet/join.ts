/** `lockedcron fleet join`: creates what the votes need, moves the registers if the votes change, and tells each operator. */
import { shellWord } from "../../../base/text.ts";
import { votesText } from "../../../fleet/names.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { secrets } from "../../cluster/secret.ts";
import { checkVote, installVote, put } from "./install.ts";
import { moveTo } from "./move.ts";
import { isLoopback, kubeconfigOf, openSites, type Site } from "./sites.ts";
import { operatorNamespace, readFleetConfig, secretWith, type FleetConfig } from "./config.ts";
import { ofEach, openVotes } from "./votes.ts";

const TIMEOUT_MS = 10_000;
/** A replica relies on an answer of a vote for 45 s. Then its last request may take a moment. */
const SETTLE_MS = 90_000;

/** @param settleMs how long to wait for the replicas before registers are copied */
export async function joinFleet(call: Call, io: Io, settleMs = SETTLE_MS): Promise<ExitCode> {
  const namespace = operatorNamespace(call);
  await using stack = new AsyncDisposableStack();
  const sites = await openSites(call, namespace, stack);
  const operated = sites.filter(({ hasOperator }) => hasOperator);
  if (operated.length === 0) {
    throw new Error(
      `no cluster has the namespace ${namespace}. Install the operator first, or add --operator-namespace NAME`,
    );
  }
  warn(sites, io);
  const tokens = await ofEach(sites, ({ client }) => installVote(client));
  const kubeconfig = kubeconfigOf(sites, tokens);
  const open = (text: string) => openVotes(text, TIMEOUT_MS).map((vote) => stack.use(vote));
  const votes = open(kubeconfig);
  await ofEach(votes, checkVote);
  const configs = await configsOf(operated, namespace);
  const before = configs.map((config) => open(config.kubeconfig));
  const others = new Map(before.flat().map((vote) => [vote.name, vote]));
  for (const { name } of votes) others.delete(name);
  const hasMoved = await moveTo({
    votes,
    others: [...others.values()],
    settleMs,
    now: io.now(),
    say: io.out,
    told: configs.map(({ number }, i) => ({
      number,
      votes: votesText((before[i] ?? []).map(({ name }) => name)),
    })),
    tell({ number }) {
      const secret = secretWith(namespace, { kubeconfig, number });
      return ofEach(operated, ({ client }) => put(client, secrets, secret));
    },
  });
  const isNews = hasMoved || configs.some((old) => old.kubeconfig !== kubeconfig);
  await io.out(nextSteps(sites, namespace, isNews));
  return 0;
}

function warn(sites: readonly Site[], io: Io): void {
  const local = sites.filter(isLoopback);
  if (local.length === 0 || sites.length === 1) return;
  const names = local.map(({ name, server }) => `${name} (${server.server})`).join(", ");
  io.error(
    `Warning: other machines cannot reach these addresses of your kubeconfig: ${names}. The operators need addresses that work in all clusters.\n`,
  );
}

/** What the operators know until now. The newest one comes last, so its addresses count. */
async function configsOf(sites: readonly Site[], namespace: string): Promise<FleetConfig[]> {
  const all = await ofEach(sites, ({ client }) => readFleetConfig(client, namespace));
  return all.filter((config) => config !== undefined).toSorted((a, b) => a.number - b.number);
}

function nextSteps(sites: readonly Site[], namespace: string, isNews: boolean): string {
  const steps = sites.map(({ name, context, hasOperator }) =>
    hasOperator
      ? `  helm upgrade lockedcron charts/lockedcron --kube-context ${shellWord(context)} --namespace ${shellWord(namespace)} --reset-then-reuse-values --set fleet.cluster=${name}\n`
      : `  (${name} has no namespace ${namespace}, so it only votes)\n`,
  );
  const restart = isNews
    ? "The voters or their addresses have changed. Restart the operator in each cluster, so that it reads them.\n"
    : "";
  const names = sites.map(({ name }) => name).join(", ");
  return `The fleet has the voters ${names}.\n${restart}Tell each operator the name of its cluster:\n${steps.join("")}`;
}
