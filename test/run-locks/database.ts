/** A namespace whose jobs have a PostgreSQL server of their own. */
import { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { psqlImage, startPostgres, type PostgresServer } from "./postgres-server.ts";
import { openScene, type Scene } from "./scene.ts";

export interface Database extends AsyncDisposable {
  own: Scene;
  postgres: PostgresServer;
  kubectl(args: string[], stdin?: string): Promise<string>;
  command(...argv: string[]): ReturnType<typeof call>;
  /** Waits until the job has so many results. */
  outcomes(name: string, count: number): Promise<string[]>;
}

/**
 * @param secret the name of the Secret that gets the connection
 * @param given the SQL and the manifests with which the namespace begins
 */
export async function openDatabase(
  within: Scene,
  namespace: string,
  secret: string,
  given: { sql: string; manifests: string },
): Promise<Database> {
  await using stack = new AsyncDisposableStack();
  const own = stack.use(await openScene({ within, namespace }));
  const { cluster } = own;
  const kubectl = (args: string[], stdin = "") =>
    cluster.kubectl(["-n", namespace, ...args], { stdin });
  const command = (...argv: string[]) =>
    call([...argv, "-n", namespace, "--kubeconfig", cluster.kubeconfigPath], "", Date.now);
  const outcomes = (name: string, count: number): Promise<string[]> =>
    until(
      `${name} has ${count} results`,
      async () =>
        (await command("history", name, "-o", "csv")).out.match(
          /\b(Succeeded|Failed|Stopped|Missed)\b/g,
        ) ?? [],
      ({ length }) => length >= count,
    );

  // The host's end of the network of the nodes.
  const host = (cluster.nodes[0]?.address ?? "").replace(/\d+$/, "254");
  const postgres = stack.use(await startPostgres(host));
  await cluster.loadImage(await psqlImage());
  const connection = [`PGHOST=${host}`, `PGPORT=${postgres.port}`, "PGUSER=postgres"];
  await kubectl([
    "create",
    "secret",
    "generic",
    secret,
    ...connection.map((one) => `--from-literal=${one}`),
  ]);
  await postgres.sql(given.sql);
  await kubectl(["apply", "-f", "-"], given.manifests);
  const opened = stack.move();
  return {
    own,
    postgres,
    kubectl,
    command,
    outcomes,
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
