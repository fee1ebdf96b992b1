/** Flags that several commands have. */
import type { Flag, Operand } from "./command.ts";

export const NAME: Operand = { value: "NAME", suggest: "lockedcronjob" };

export const FILENAME: Flag = {
  name: "filename",
  short: "f",
  value: "FILE",
  help: "The same as FILE. May be repeated.",
  operand: true,
  suggest: "file",
};

/** Chooses one run. The command adds its `fallback`. */
export const RUN: Flag = {
  name: "run",
  selects: true,
  value: "RUN",
  help: "Name of its Job, or its day or scheduled time in the job's zone, such as 16:28, yesterday or 2026-01-31T06:00.",
};

export const ALL_NAMESPACES: Flag = {
  name: "all-namespaces",
  short: "A",
  help: "Look in all namespaces.",
};

export const SELECTOR: Flag = {
  name: "selector",
  selects: true,
  short: "l",
  value: "LABELS",
  help: "All that have these labels, such as team=billing.",
};

/** @param more what this command does with it */
export const ofOperator = (more: string): Flag => ({
  name: "operator-namespace",
  value: "NAME",
  help: `Namespace of the operator. ${more}`,
  suggest: "namespace",
});

export const NO_OPERATOR_NAMESPACE =
  "--operator-namespace is missing. Add --operator-namespace lockedcron-system.";

export const KUBECONFIG: Flag = {
  name: "kubeconfig",
  value: "FILE",
  help: "Credentials for the cluster.",
  selects: true,
  fallback: "KUBECONFIG, then ~/.kube/config, then the service account of the pod",
  suggest: "file",
};

export const CREDENTIALS: readonly Flag[] = [
  KUBECONFIG,
  {
    name: "context",
    value: "NAME",
    help: "Context of the kubeconfig.",
    fallback: "the current context",
    suggest: "context",
  },
];

export const CLUSTER: readonly Flag[] = [
  {
    name: "namespace",
    short: "n",
    value: "NAME",
    help: "Namespace of the LockedCronJob.",
    fallback: "the namespace of the context",
    suggest: "namespace",
  },
  ...CREDENTIALS,
];

/** Says which Secret a Job of the chart fills. */
export const OF_SECRET: readonly Flag[] = [
  {
    name: "namespace",
    value: "NAME",
    help: "Namespace of the Secret.",
    required: true,
    suggest: "namespace",
  },
  { name: "secret", value: "NAME", help: "Name of the Secret.", required: true },
];
