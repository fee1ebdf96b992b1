/** `lockedcron mutex-options`: what an application gives to the lock library to share a mutex with jobs. */
import { scopesOf, keyOf, splitKey } from "../../api/names.ts";
import { clusterPrefix, mutexLockKey, mutexNames } from "../../domain/ledger/lock-terms.ts";
import { listIn, lockedCronJobs } from "../cluster/cluster.ts";
import { quote, type CommandSpec, type ExitCode, type Io } from "../framework/command.ts";
import { flagsOfReplica, inReplica, namesRedis } from "../framework/replica-flags.ts";
import { withSettings, type View } from "../framework/settings-command.ts";

export const mutexOptions: CommandSpec = {
  example:
    "lockedcron mutex-options billing/books --redis redis://a:6379,redis://b:6379,redis://c:6379",
  details: `Prints, as JSON, the key of a mutex in Redis and the options for createQuorumLock of the package lockedcron-lock. While an application holds that key, no job with the mutex starts. Passwords and certificates are left out.

It needs the settings of the operator. A replica has them: ${inReplica()} mutex-options billing/books`,
  operand: { value: "NAMESPACE/NAME" },
  flags: "settings",
  problems: ({ operands }) =>
    operands
      .filter((mutex) => !/^[^/\s]+\/[^/\s]+$/.test(mutex))
      .map(
        (mutex) =>
          `${quote(mutex)} is not NAMESPACE/NAME. Write the namespace of the mutex before its name`,
      ),
  async run(call, io) {
    const [mutex = ""] = call.operands;
    const argv = [...(await flagsOfReplica()), ...call.argv];
    if (namesRedis(argv, io)) {
      return withSettings("mutex-options", (view) => print(mutex, view, io))({ ...call, argv }, io);
    }
    io.error(
      `lockedcron mutex-options: --redis is not set. A replica has the settings of the operator:\n  ${inReplica()} mutex-options ${mutex}\n`,
    );
    return 2;
  },
};

async function print(mutex: string, view: View, io: Io): Promise<ExitCode> {
  const { config, client } = view;
  if (config.lockBackend !== "redis") {
    throw new Error(
      "--lock-backend is kubernetes, so mutexes are not in Redis. Install the operator with lock.backend: redis",
    );
  }
  const [{ sharedOptions }, { readClusterId }] = await Promise.all([
    import("../../operator/redis-lock.ts"),
    import("../../operator/cluster-id.ts"),
  ]);
  const cluster = config.clusterId ?? (await readClusterId(client));
  const key = mutexLockKey(clusterPrefix(config.lockPrefix, cluster), mutex);
  for (const warning of await warningsOf(mutex, view)) io.error(`Warning: ${warning}.\n`);
  await io.out(`${JSON.stringify({ key, options: sharedOptions(config) }, null, 2)}\n`);
  return 0;
}

/** The cases in which the key does not keep a job from starting. */
async function warningsOf(mutex: string, { config, client }: View): Promise<string[]> {
  const { watchNamespaces: watched, fleetVotes } = config;
  const all = await listIn(client, lockedCronJobs, scopesOf(watched), {});
  const jobs = all.filter((job) => mutexNames(job).includes(mutex));
  const proceeding = jobs
    .filter(({ spec }) => spec.lock?.onQuorumLoss !== "Wait")
    .map(({ metadata }) => keyOf(metadata.namespace, metadata.name));
  const { namespace, name } = splitKey(mutex);
  return [
    jobs.length === 0 &&
      `no LockedCronJob has this mutex. Check its name, or add ${name} to spec.lock.mutexes of a job in ${namespace}`,
    proceeding.length > 0 &&
      `without a majority of the Redis nodes, these jobs start although the application may hold the mutex: ${proceeding.join(", ")}. Set spec.lock.onQuorumLoss to Wait`,
    fleetVotes !== undefined &&
      "this key stops only the jobs of this cluster, not those of the other clusters of the fleet",
  ].filter((warning) => warning !== false);
}
