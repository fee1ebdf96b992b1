/**
 * From a clone to a tested release in the person's own cluster. It also runs on macOS and without root, so it uses only the
 * programs in their PATH, and none that tools/cluster fetches.
 */
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { ClusterError, messageOf, UsageError } from "../cluster/errors.ts";
import { partsOf } from "../release/name.ts";
import { buildAndPush, findBuilder } from "./image.ts";
import { check, podsOf, RELEASE, waitUntilReady } from "./rollout.ts";
import type { Settings } from "./settings.ts";
import { checkClients, checkReachable, platformsOf, targetOf, type Target } from "./target.ts";
import { commandOf, failWith, UNCHANGED, type Say } from "./texts.ts";

/** Not that of tools/ci/command.ts: to import that file takes over Ctrl-C. */
const ROOT = resolve(import.meta.dirname, "../..");

export interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  readonly say: Say;
}

async function confirm({ context }: Target, { input, say }: Terminal): Promise<void> {
  if (input.isTTY !== true) {
    throw new UsageError(
      `There is no terminal to ask you. To install in this cluster, add ${commandOf(`CONTEXT=${context}`)}`,
    );
  }
  say(`Install LockedCronJob in ${context}? [y/N]`);
  using lines = createInterface({ input });
  const answer = await lines[Symbol.asyncIterator]().next();
  if (answer.done === true || !/^y(es)?$/i.test(answer.value.trim())) {
    throw new ClusterError(`You did not say yes. ${UNCHANGED} CONTEXT= names another cluster.`);
  }
}

/** The tag is new each time: some registries refuse to move one, and `helm rollback` needs the older images. */
function imageName(registry: string, version: string): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  return `${registry}/lockedcron:${version}-${time}`;
}

/** The words for Helm. Later values win: the chart's, those of the release, VALUES, the image. */
function upgradeArgs({ values }: Settings, name: string, digest: string): string[] {
  const image = Object.entries({ ...partsOf(name), digest });
  return [
    "upgrade",
    "--install",
    RELEASE,
    join(ROOT, "charts/lockedcron"),
    "--create-namespace",
    "--reset-then-reuse-values",
    // Helm reads this flag as a line of CSV.
    ...(values === undefined ? [] : [`--values="${values.replaceAll('"', '""')}"`]),
    ...image.map(([key, value]) => `--set-string=image.${key}=${value}`),
  ];
}

/** How to try the release, in a namespace that it watches. */
async function firstJob(target: Target): Promise<string> {
  const values = await target
    .helm("get", "values", RELEASE, "--all", "--output=json")
    .catch(
      failWith("Helm cannot read the values of the release:", "The installation is complete."),
    );
  const [watched] = (JSON.parse(values) as { watchNamespaces?: string[] }).watchNamespaces ?? [];
  const where = [`--context=${target.context}`, `--namespace=${watched ?? "default"}`];
  const example = ["-f", "examples/every-minute.yaml"];
  const steps = [
    ["apply", ...example],
    ["get", "jobs", "--watch"],
    ["delete", ...example],
  ];
  return [
    "To try it, create a job that runs each minute, wait for its first Job, and delete it:",
    ...steps.map((words) => `  ${commandOf("kubectl", ...where, ...words)}`),
  ].join("\n");
}

/** @throws UsageError or ClusterError, with a message for the person */
export async function install(settings: Settings, terminal: Terminal): Promise<void> {
  const { say } = terminal;
  const { timeoutSeconds } = settings;
  await checkClients();
  const target = await targetOf(settings);
  say(`Context:   ${target.context} (${target.server})`);
  say(`Namespace: ${target.namespace}`);
  say(`Image:     ${settings.registry}/lockedcron`);
  say(`Values:    ${settings.values ?? "no file"}`);
  const builder = await findBuilder(settings.builder);
  say(`Builder:   ${builder}`);
  if (settings.context === undefined) await confirm(target, terminal);

  await checkReachable(target);
  const platforms = settings.platforms ?? (await platformsOf(target));
  const { version } = JSON.parse(await readFile(join(ROOT, "package.json"), "utf8")) as {
    version: string;
  };
  const name = imageName(settings.registry, version);
  // Wrong values show now, and not after minutes of building.
  await target
    .helm(...upgradeArgs(settings, name, ""), "--dry-run=server")
    .catch(
      failWith(
        `Helm cannot install the chart in the namespace ${target.namespace}:`,
        `Correct what it names. Values go into your VALUES file. If the release is in another namespace, name that with NAMESPACE=.\n${UNCHANGED}`,
      ),
    );
  const digest = await buildAndPush({ builder, name, version, platforms, root: ROOT }, say);
  const oldPods = await podsOf(target).catch(
    failWith(`kubectl cannot list the pods in ${target.namespace}:`, UNCHANGED),
  );

  // ORDER: this is the first change of the cluster. All that can be refused without one comes before it.
  say("Installing the chart");
  const notes = await target
    .helm(...upgradeArgs(settings, name, digest), `--timeout=${timeoutSeconds}s`)
    .catch(
      failWith(
        "Helm could not install the chart:",
        `It may have changed some objects. Remove the cause, and run make install again. More: ${target.command("helm", "history", RELEASE)}`,
      ),
    );
  // The other notes name steps that follow here anyway.
  for (const found of notes.split("\n\n")) if (/^(Prometheus|Metrics):/.test(found)) say(found);
  const isUpgrade = oldPods.size > 0;
  say(`Waiting for the pods.${isUpgrade ? "" : " New Redis nodes take about 40 seconds."}`);
  try {
    await waitUntilReady(target, { timeoutSeconds, oldPods, say });
    say("Running helm test");
    say(await check(target, timeoutSeconds));
  } catch (error) {
    if (!isUpgrade) throw error;
    throw new ClusterError(
      `${messageOf(error)}\nAn old replica of the operator runs until a new one is ready. To go back: ${target.command("helm", "rollback", RELEASE)}`,
    );
  }
  say(`LockedCronJob runs in ${target.context}.`);
  say(await firstJob(target));
}
