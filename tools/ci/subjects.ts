/** Which tests have a part of the project as their subject. Imports cannot tell: most long tests start the whole product as a process. */

/** Stands for the stages that run the demos. */
export const DEMO = "tools/demo/main.ts";

const SIMULATION = "test/simulation/**";
const COMMANDS = "test/commands/*";

/**
 * A pattern of changed files, and patterns of their tests. Each row that matches counts. test/house/changed.test.ts fails for a file
 * of the product that no row has, and for a long test that no row leads to.
 */
// oxfmt-ignore
export const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  "src/{base,api,domain}/**": ["test/{api,domain,fuzz,compat}/**"],
  "src/{domain,controller}/**": [SIMULATION, COMMANDS],
  "src/controller/**": ["test/controller/*", "test/controller/!(model)/**"],
  "src/{domain,controller}/{decide,gates,wiring,formats,ledger,jobs,runs,mutexes,locks,marks}/**": ["test/controller/{model,outages}/**", "test/chaos/{launches,runs,mutexes,application-mutex,goes-on}.*"],
  "src/{domain,controller}/{caches,health,membership,queue,replicas}/**": ["test/chaos/*"],
  "src/controller/{{ports,context,reconcile,wiring}/**,status/{deploys,job-facts}.ts}": ["test/chaos/*"],
  "src/{domain,controller}/{job,jobs,runs,locks}/**": ["test/run-locks/*", "test/conformance/*"],
  "src/{domain,controller}/{formats,ledger,migrations,history,marks,periods,requests,restore}/**": ["test/{restore,upgrade}/*", "test/chaos/upgrade-proof.*", "test/crd/{history,interruptions,restored}.*"],
  "src/{domain,controller}/{status,conflicts,wiring,objects,relations}/**": ["test/crd/{argocd,commands,kstatus}.*", "test/chaos/alerts.*"],
  "src/{domain/objects,domain/requests,domain/suspend,client/requests}/**": ["test/crd/{*deploys,flux,operate,requested,suspend}.*", "test/chaos/runs.*"],
  "src/{domain/takeover,controller/takeover,cli/commands/migrate}/**": ["test/{takeover,conformance}/*", "test/crd/migrate*"],
  "src/**/fleet/**": ["test/{fleet,{controller,simulation}/fleet}/**", "test/chaos/fleet-metrics.*", SIMULATION, DEMO],
  "src/{calendars,domain/schedule,cli/commands/calendar}/**": ["test/{calendars,compat/calendars,conformance}/*", "test/crd/calendars.*", "test/cli/{calendars,next}*"],
  "src/{cli,client}/**": ["test/cli/*", COMMANDS, "test/crd/{commands,history,lagging-status,lint,list,manifests,restored,suspend}.*"],
  "src/cli/{framework,dispatch,commands/completion}/**": ["test/release/shells.*"],
  "src/cli/chart-jobs/**": ["test/chart/*", "test/e2e/{core,rotation}.*"],
  "{src/ui,src/client,src/web,tools/ui}/**": ["test/ui/*"],
  "src/cli/commands/ui*.ts": ["test/ui/*"],
  "src/web/team/**": ["test/e2e/team.*"],
  "src/kube/**": ["test/kube/*", "test/chaos/control-plane.*"],
  "src/lock/**": ["test/lock/**", "test/chaos/{application-mutex,surroundings}.*"],
  "src/lock/README.md": ["test/e2e/docs.*", "test/house/{docs,text}.*", "test/ui/site.*"],
  "src/telemetry/**": ["test/telemetry/*", "test/{chart,chaos}/{alerts,queries}.*"],
  "src/upgrade/**": ["test/{compat,upgrade}/*", "test/e2e/upgrade*"],
  "src/{*,{config,operator}/**}": ["test/*", "test/operator/*", "test/chaos/surroundings.*", "test/e2e/{core,breakage,rights}.*"],
  "{crds,src/api/spec}/**": ["test/{crd,compat}/*"],
  "{charts,deploy}/**": ["test/{chart,telemetry}/*", "test/crd/{argocd,operate,rbac}.*", "test/upgrade/values.*"],
  "charts/*/{values.yaml,templates/**}": ["test/e2e/{core,changes,kubectl,names,rights,rotation,team,upgrade*}.*"],
  "test/vectors/*": ["test/{calendars,cli,domain/schedule}/*"],
  "examples/**": ["test/crd/{kubectl,kustomize}.*", "test/run-locks/{pods,stopped-examples}.*", "test/simulation/requests/recipes.*", DEMO],
  "{*.md,docs/**}": ["test/{docs,reference}/*", "test/house/{docs,text}.*"],
  "{README.md,docs/*.md}": ["test/e2e/docs.*", "test/simulation/requests/{chores,manual,questions,ran-twice,recipes,staging}.*"],
  "{README.md,charts/lockedcron/files/alerts.yaml}": ["test/simulation/twin/*"],
  "docs/recipes.md": ["test/chart/recipes.*"],
  "{docs/quickstart.md,tools/demo/{alias,kept,played-pods}.ts}": ["test/e2e/quickstart.*"],
  "docs/install.md": ["test/lock/provider-setups.test.ts"],
  "{test/simulation,tools/cluster}/README.md": ["test/house/{docs,text}.*", "test/ui/site.*"],
  "docs/questions.md": ["test/crd/questions.*"],
  "{*.md,docs/**,tools/site/**}": ["test/ui/site.*"],
  "{Dockerfile,.dockerignore,package*.json,tools/{image,package,release}/**}": ["test/release/*", "test/lock/package.*", "test/e2e/core.*"],
  "{tools/crd/*.json,tools/cluster/tools/kubernetes/*,examples/kustomize/openapi.json}": ["test/crd/{extract,generate}.*"],
  "tools/install/**": ["test/e2e/install.*"],
  "tools/{*,cluster/**}": ["test/cluster/*", "test/e2e/unprivileged.*"],
  "tools/demo/**": [DEMO],
  "{Makefile,vitest.config.ts,.ci/*,.github/**,tools/**}": ["test/house/*"],
};
