/** Runs a person's command, kills it on request, and books it. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { jobOf } from "../takeover/cron-controller.ts";
import type { Simulated } from "../world/command-line.ts";
import { presentPart } from "./books/advice.ts";
import { flagOf, type Books, type Command, type Row } from "./books/books.ts";
import { spanText } from "./books/entries.ts";
import { entriesOfWord } from "./books/words.ts";
import { placeOf } from "./manifests.ts";
import type { Container } from "./programs.ts";
import { readProof } from "./witness.ts";

export interface Typing {
  /** It dies as it is about to make this call of the API server, counted from 1, or its first call after a write. */
  killedAt?: number | "afterWrite";
  advisedBy?: Command | undefined;
  question?: Command;
}

export type Terminal = (line: string, typing?: Typing) => Promise<Command>;

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
const NEEDS_ROWS = /^(confirm|skip|retry .* --all)\b/;
/** Then the person ends a command that still waits. */
const PATIENCE_MS = 300_000;

function changesOf({ argv }: Command): Container {
  const valuesOf = (flag: string): string[] =>
    argv.flatMap((word) => (word.startsWith(`--${flag}=`) ? word.slice(flag.length + 3) : []));
  const env = valuesOf("env")
    .map((text) => text.split("="))
    .map(([name, value]) => ({ name, value }));
  const lists = { command: valuesOf("command"), args: valuesOf("args"), env };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
}

export function createTerminal(cluster: Simulated, books: Books): Terminal {
  const { stage, client, commandThrough } = cluster;
  const { time, api, say } = stage;

  function clientOf(command: Command, killedAt: Typing["killedAt"], die: () => void): KubeClient {
    let calls = 0;
    function unlessKilled<T>(send: () => Promise<T>): Promise<T> {
      const isDead =
        killedAt === "afterWrite"
          ? command.wroteAt !== undefined
          : ++calls >= (killedAt ?? Infinity);
      if (!isDead && time.now < command.startedAt + PATIENCE_MS) return send();
      die();
      return new Promise(() => {});
    }
    return {
      ...client,
      get: (...args) => unlessKilled(() => client.get(...args)),
      list: ((...args: Parameters<KubeClient["list"]>) =>
        unlessKilled(() => client.list(...args))) as KubeClient["list"],
      raw: (...args) => unlessKilled(() => client.raw(...args)),
      patch: (type, key, patch, how) =>
        unlessKilled(async () => {
          const answer = await client.patch(type, key, patch, how);
          command.wroteAt ??= time.now;
          command.writtenId ??= JSON.stringify(patch.body)
            .match(UUID)
            ?.find((id) => books.commands.every(({ writtenId }) => writtenId !== id));
          return answer;
        }),
    };
  }

  function createFromCronJob(command: Command): void {
    const cronJob = structuredClone(api.get("cronjobs", placeOf(command.argv[1]!))) as CronJob;
    Object.assign(cronJob.spec.jobTemplate!.spec.template.spec.containers[0]!, changesOf(command));
    api.create(
      resources.jobs,
      jobOf(cronJob, flagOf(command, "--id")!, { "cronjob.kubernetes.io/instantiate": "manual" }),
    );
    Object.assign(command, { code: 0, wroteAt: time.now });
  }

  /** A time from before the job's records has a row only if the person asks for it. */
  async function rowsBefore([verb, name = "", ...flags]: string[]): Promise<Row[]> {
    const { rows } = await readProof(cluster, books, name);
    const named = Date.parse(flags.includes("--run") ? flags[flags.indexOf("--run") + 1]! : "");
    if (verb === "retry" || Number.isNaN(named) || rows.some((row) => row.time === named))
      return rows;
    return (await readProof(cluster, books, name, { first: named, last: named })).rows;
  }

  return async (line: string, { killedAt, advisedBy, question }: Typing = {}): Promise<Command> => {
    const argv = line.split(" ");
    const command: Command = {
      argv,
      ...(NEEDS_ROWS.test(line) && { rows: await rowsBefore(argv) }),
      ...(killedAt !== undefined && { dryRun: (await cluster.command(...argv, "--dry-run")).out }),
      startedAt: time.now,
      endedAt: Infinity,
      code: "killed",
      output: "",
      advisedBy,
      question,
    };
    const number = books.commands.push(command);
    say?.(`$${number} ${line}${advisedBy ? " (as recommended)" : ""}`);
    if (argv[0] === "create") createFromCronJob(command);
    else {
      const killed = Promise.withResolvers<undefined>();
      const own = clientOf(command, killedAt, () => killed.resolve(undefined));
      const result = await Promise.race([commandThrough(own, argv), killed.promise]);
      if (result !== undefined)
        Object.assign(command, { code: result.code, output: result.out + result.error });
    }
    command.endedAt = time.now;
    const lines = presentPart(command)
      .split("\n")
      .filter((text) => (argv[0] === "status" ? /^State|lockedcron / : /./).test(text));
    const wrote = command.wroteAt === undefined ? "" : `, wrote ${command.writtenId ?? ""}`;
    say?.([`$${number} exit ${command.code}${wrote}`, ...lines].join("\n        | "));
    for (const entry of entriesOfWord(books, command)) {
      books.entries.push(entry);
      say?.(`BOOKS ${entry.name}: ${entry.kind} ${spanText(entry)}`);
    }
    return command;
  };
}
