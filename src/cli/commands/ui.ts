/** `lockedcron ui`: serves a page on this machine. It shows the cluster with the rights of the user's kubeconfig. */
import type { CommandSpec } from "../framework/command.ts";
import { CLUSTER } from "../framework/flags.ts";

export const ui: CommandSpec = {
  example: "lockedcron ui",
  details: `Serves the web UI to the browsers of this machine, and prints its address. The UI has the permissions of your kubeconfig. Nothing is installed in the cluster.

Without --namespace, it shows all namespaces. If you may not read all, it shows those of your contexts with the same cluster and user. The page's menu adds others.`,
  flags: [
    {
      name: "port",
      value: "PORT",
      help: "Port on 127.0.0.1.",
      range: [1, 65_535],
      fallback: "7700, or a free one",
    },
    ...CLUSTER,
  ],
  async run({ values }, io) {
    const { serve } = await import("../../web/local/serve.ts");
    await serve(values, (text) => io.out(text));
    return 0;
  },
};
