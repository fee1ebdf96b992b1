/** `make test` runs a part of the tests, and `make test-all` and a plain `vitest run` all (CONTRIBUTING.md#two-scopes). */

/** Set by `make test`. */
export const QUICK_VARIABLE = "TEST_QUICK";

/** Set by `make test` and `make test-all`: the files that this machine cannot run, with commas between them. */
export const SKIPPED_VARIABLE = "TEST_SKIPPED_FILES";

export const IS_QUICK = process.env[QUICK_VARIABLE] === "1";

/** Set in the vitest project `simulated`. */
export const SIMULATED_VARIABLE = "TEST_SIMULATED";

export const IS_SIMULATED = process.env[SIMULATED_VARIABLE] === "1";

/** Whether variants are left out. On virtual time they cost little, so all run there. */
export const HAS_FEW_VARIANTS = IS_QUICK && !IS_SIMULATED;

/** The variants of one rule: in `make test` only those that `isQuick` picks. */
export function variants<T>(all: readonly T[], isQuick: (one: T, index: number) => boolean): T[] {
  const quick = all.filter(isQuick);
  if (quick.length === 0) throw new Error("make test would run none of these variants: pick one");
  return HAS_FEW_VARIANTS ? quick : [...all];
}

/** How many random inputs a test draws. Its seed is fixed, so `make test` takes the first quarter of the same ones. */
export const samples = (all: number): number => (IS_QUICK ? Math.ceil(all / 4) : all);

/** The folders in test/ that need a control plane. */
export const CLUSTER_FOLDERS = [
  "kube",
  "controller",
  "chaos",
  "crd",
  "commands",
  "chart",
  "conformance",
  "ui",
  "fleet",
  "upgrade",
  "compat",
  "restore",
  "takeover",
];

/** The files that `make test` leaves out, each with the file or stage that covers its subject there. */
export const LONG_FILES: Readonly<Record<string, string>> = {
  "test/chaos/alerts.test.ts": "test/chart/alerts.test.ts",
  "test/chaos/control-plane.test.ts": "test/kube/reflector.test.ts",
  "test/chaos/endurance.test.ts": "tools/demo/main.ts",
  "test/chaos/fleet-metrics.test.ts": "test/telemetry/metrics.test.ts",
  "test/chaos/goes-on.test.ts": "test/simulation/simulation.sim.test.ts",
  "test/chaos/priority.test.ts": "test/simulation/priority.sim.test.ts",
  "test/chaos/rollout.test.ts": "test/simulation/rollout/waiting.sim.test.ts",
  "test/chaos/surroundings.test.ts": "tools/demo/main.ts",
  "test/chaos/upgrade-proof.test.ts": "test/compat/periods.unit.test.ts",
  "test/chart/addresses.test.ts": "test/house/addresses.test.ts",
  "test/chart/found.test.ts": "test/chart/recipes.test.ts",
  "test/chart/installations.test.ts": "test/chart/alerts.test.ts",
  "test/chart/prometheus.test.ts": "test/cli/prometheus.test.ts",
  "test/chart/queries.test.ts": "test/chart/alerts.test.ts",
  "test/chart/upgrade.test.ts": "test/e2e/core.test.ts",
  "test/chart/values.test.ts": "test/chart/values.unit.test.ts",
  "test/cli/memory.test.ts": "test/cli/list.test.ts",
  "test/cluster/cluster.test.ts": "test/cluster/cli.test.ts",
  "test/cluster/hang.test.ts": "test/house/reporter.test.ts",
  "test/cluster/nodes.test.ts": "test/e2e/core.test.ts",
  "test/conformance/cronjob.test.ts": "test/chaos/runs.test.ts",
  "test/controller/fleet/fleet.unit.test.ts": "test/simulation/simulation.sim.test.ts",
  "test/controller/leaks/leaks.unit.test.ts": "test/controller/size.unit.test.ts",
  "test/controller/model/safeguards.unit.test.ts": "test/controller/model/explore-two.unit.test.ts",
  "test/controller/model/walks.unit.test.ts": "test/controller/model/explore-two.unit.test.ts",
  "test/crd/extract.test.ts": "test/crd/generate.unit.test.ts",
  "test/crd/flux-deploys.test.ts": "test/crd/deploys.test.ts",
  "test/crd/flux.test.ts": "test/crd/deploys.test.ts",
  "test/crd/helm-deploys.test.ts": "test/crd/deploys.test.ts",
  "test/crd/history.test.ts": "test/commands/stop-retry.test.ts",
  "test/crd/interruptions.test.ts": "test/domain/ledger/decided.test.ts",
  "test/crd/kstatus.test.ts": "test/crd/argocd.test.ts",
  "test/crd/kubectl.test.ts": "test/crd/admission.test.ts",
  "test/crd/kustomize.test.ts": "test/crd/generate.unit.test.ts",
  "test/crd/manifests.test.ts": "test/cli/manifests.test.ts",
  "test/crd/migrate-deploys.test.ts": "test/crd/migrate.test.ts",
  "test/crd/migrate-many.test.ts": "test/crd/migrate.test.ts",
  "test/crd/one-namespace.test.ts": "test/crd/operate.test.ts",
  "test/crd/questions.test.ts": "test/simulation/requests/questions.sim.test.ts",
  "test/crd/reference-policy.test.ts": "test/domain/conflicts/rules.test.ts",
  "test/crd/requested.test.ts": "test/crd/operate.test.ts",
  "test/crd/watched-namespaces.test.ts": "test/chaos/tenants.test.ts",
  "test/crd/written-yaml.test.ts": "test/cli/convert.test.ts",
  "test/e2e/docs.test.ts": "test/docs/pages.unit.test.ts",
  "test/e2e/quickstart.test.ts": "test/docs/pages.unit.test.ts",
  "test/e2e/install.test.ts": "test/install/install.unit.test.ts",
  "test/fleet/join.test.ts": "test/simulation/simulation.sim.test.ts",
  "test/house/prerequisites.test.ts": "test/house/needs.test.ts",
  "test/kube/reflector-faults.test.ts": "test/kube/reflector.test.ts",
  "test/lock/once/nestjs.test.ts": "test/lock/once/replicas.test.ts",
  "test/lock/package.test.ts": "test/release/package.unit.test.ts",
  "test/lock/released.test.ts": "test/lock/stored.test.ts",
  "test/release/bundle.unit.test.ts": "test/release/package.unit.test.ts",
  "test/release/publish.test.ts": "test/house/workflows.test.ts",
  "test/restore/etcd.test.ts": "tools/demo/main.ts",
  "test/restore/gap.test.ts": "test/simulation/requests/gaps.sim.test.ts",
  "test/restore/recreate.test.ts": "test/e2e/core.test.ts",
  "test/run-locks/ordinary.test.ts": "test/simulation/pod-rule.sim.test.ts",
  "test/run-locks/pod-ends.test.ts": "test/simulation/pod-ends.sim.test.ts",
  "test/run-locks/pods.test.ts": "test/e2e/core.test.ts",
  "test/run-locks/stopped-examples.test.ts": "test/e2e/core.test.ts",
  "test/takeover/argocd.test.ts": "test/e2e/core.test.ts",
  "test/takeover/outages.test.ts": "test/simulation/simulation.sim.test.ts",
  "test/takeover/takeover.test.ts": "test/e2e/core.test.ts",
  "test/ui/coordination.test.ts": "test/ui/pipeline.unit.test.ts",
  "test/ui/dialogs.test.ts": "test/simulation/requests/seen-state.sim.test.ts",
  "test/ui/evidence.test.ts": "test/ui/recovery.unit.test.ts",
  "test/ui/failed-run.test.ts": "test/ui/failures.unit.test.ts",
  "test/ui/grid.test.ts": "test/ui/views.test.ts",
  "test/ui/headlamp.test.ts": "test/ui/views.test.ts",
  "test/ui/in-fleet.test.ts": "test/ui/in-fleet.unit.test.ts",
  "test/ui/keycloak.test.ts": "test/ui/login.unit.test.ts",
  "test/simulation/requests/long-proof.sim.test.ts": "test/domain/periods/done.test.ts",
  "test/simulation/requests/two-releases.sim.test.ts": "test/compat/stored.unit.test.ts",
  "test/simulation/rollout/releases.sim.test.ts": "test/simulation/rollout/waiting.sim.test.ts",
  "test/ui/no-operator.test.ts": "test/ui/server.unit.test.ts",
  "test/ui/site.test.ts": "test/house/docs.test.ts",
  "test/ui/spans.test.ts": "test/simulation/requests/spans.sim.test.ts",
  "test/ui/trouble.test.ts": "test/ui/server.unit.test.ts",
  "test/ui/upcoming.test.ts": "test/simulation/forecast/upcoming.sim.test.ts",
  "test/ui/whole-texts.test.ts": "test/ui/views.test.ts",
};
