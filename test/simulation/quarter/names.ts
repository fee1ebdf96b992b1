/** A deploy may rename `load` to `eu-load`. The team and its books go on calling it `load`. */
import type { Simulated } from "../world/command-line.ts";
import type { BookedJob, Books } from "./books/books.ts";

/** It leaves the name of a Job, such as `eu-load-1800000000`, as it is. */
const NEW_NAME = /\beu-([a-z]+)(?![\w-])/g;

export const deployedName = ({ name, isRenamed }: BookedJob): string =>
  isRenamed ? `eu-${name}` : name;

export const inTeamNames = (text: string): string => text.replaceAll(NEW_NAME, "$1");

/** Its commands take and print the team's names. */
export function withTeamNames(cluster: Simulated, { jobs }: Books): Simulated {
  const commandThrough: Simulated["commandThrough"] = async (client, argv) => {
    const job = jobs.find(({ name }) => name === argv[1]);
    const result = await cluster.commandThrough(
      client,
      job ? argv.with(1, deployedName(job)) : argv,
    );
    return { ...result, out: inTeamNames(result.out), error: inTeamNames(result.error) };
  };
  return { ...cluster, commandThrough, command: (...argv) => commandThrough(cluster.client, argv) };
}
