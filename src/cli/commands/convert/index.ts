/** `lockedcron convert`: CronJob to LockedCronJob and back. The rest of the text stays as people wrote it. */
import path from "node:path";
import { KIND } from "../../../api/names.ts";
import type { CommandSpec, Io } from "../../framework/command.ts";
import { convertPart, type Task } from "./document.ts";
import { NATIVE, OURS } from "./kinds.ts";
import { useFinder } from "./kustomization.ts";
import { RETRY_LINE } from "./retries.ts";
import { partsOf } from "../../manifests/documents.ts";
import { readInput } from "../../manifests/input.ts";
import { FILENAME } from "../../framework/flags.ts";

const UNSCANNED = `note: scanners and admission policies that match the kind CronJob do not see a ${KIND}. Scan the output of lockedcron convert --to scanner, and let policies match Jobs or Pods`;

export const convert: CommandSpec = {
  example: "lockedcron convert cronjob.yaml > lockedcronjob.yaml",
  details: `Prints the manifests with each CronJob replaced by a LockedCronJob. All other text stays as it is, with its comments. Fields that the cluster added, such as status and uid, are removed. Standard error lists the runs that change because the kinds treat clock changes differently. It also names each CronJob that was passed over. A converted job starts no scheduled run until its CronJob is deleted, suspended or migrated.

A CronJob whose template relies on Kubernetes' six retries gets ${RETRY_LINE} in their place, unless it names its date or period. Standard error names both cases.

With Kustomize, also convert each kustomization.yaml and each patch. A patch gets no spec.retry, nor does a base without restartPolicy or containers. Then copy the folder examples/kustomize, from the repository or the npm package. Add it to the components of each kustomization that lists a LockedCronJob.

With --to cronjob it converts LockedCronJobs back. Standard error then also lists what a CronJob cannot do, and the exit code is 1 if there is anything. lock.atMostSeconds becomes activeDeadlineSeconds, and the spec.retry that convert has written gives way to Kubernetes' retries.

With --to scanner, each LockedCronJob with a jobTemplate gets only the kind and apiVersion of a CronJob, so that a security scanner checks its pods. Do not apply that output.`,
  operand: { value: "FILE", many: true, suggest: "file" },
  flags: [
    FILENAME,
    {
      name: "to",
      value: "KIND",
      help: "The kind to convert to.",
      oneOf: ["lockedcronjob", "cronjob", "scanner"],
      fallback: "lockedcronjob",
    },
    { name: "suspend", help: "Suspend what is converted, so that it starts no runs yet." },
    {
      name: "yes",
      short: "y",
      help: "With --to cronjob: accept that the template loses its LOCKEDCRON_ variables.",
    },
  ],
  printsFiles: true,
  async run({ operands, values, switches }, io) {
    const isForScanner = values.to === "scanner";
    const [from, to] = values.to === "cronjob" || isForScanner ? [OURS, NATIVE] : [NATIVE, OURS];
    const how = {
      from,
      to,
      isForScanner,
      now: io.now(),
      suspend: switches.has("suspend"),
      isConfirmed: switches.has("yes"),
    };
    const useOf = useFinder(io.stdin);
    const kustomizations = new Set<string>();
    const files: Outcome[] = [];
    for (const file of operands) {
      const use = isForScanner ? undefined : await useOf(file);
      const outcome = await convertFile({ ...how, file, role: use?.role }, operands.length > 1, io);
      if (use?.role === "resource" && outcome.converted > 0) kustomizations.add(use.by);
      files.push(outcome);
    }
    for (const file of kustomizations) io.error(`${file}: ${advice(file, to.kind)}\n`);
    if (to === OURS && files.some(({ converted }) => converted > 0)) io.error(`${UNSCANNED}\n`);
    if (isForScanner && files.every(({ text, failures }) => failures === 0 && text.trim() === ""))
      throw new Error(
        "the input is empty, so a scanner would check nothing. Check the command that has written it",
      );
    const hasFailed = files.some(({ failures }) => failures > 0);
    if (!hasFailed && !isForScanner && !files.some(({ isChanged }) => isChanged)) {
      const where = operands.length === 1 ? operands[0] : `${operands.length} files`;
      const why = files.some(({ hasNotes }) => hasNotes)
        ? "see the lines above"
        : `found no ${from.kind} of ${from.apiVersion}`;
      io.error(`${where}: nothing was converted: ${why}\n`);
    }
    await io.out(joined(files.map(({ text }) => text)));
    return hasFailed ? 1 : 0;
  },
};

interface Outcome {
  text: string;
  isChanged: boolean;
  hasNotes: boolean;
  converted: number;
  failures: number;
}

/** @param isJoined whether the text will be in one stream with others */
async function convertFile(task: Task, isJoined: boolean, io: Io): Promise<Outcome> {
  const { text, unreadable, doubts } = await readInput(io.stdin, task.file);
  // With a doubt the output lacks bytes of the file, so a script must not write it over the file.
  const problems = [...unreadable, ...doubts];
  for (const { place, message } of problems) io.error(`${place}: ${message}\n`);
  const outcome = { isChanged: false, hasNotes: false, converted: 0, failures: problems.length };
  const texts: string[] = [];
  let isStream = false;
  for (const part of partsOf(text)) {
    const result = convertPart(part, task);
    for (const { place, message } of result.lines) io.error(`${place}: ${message}\n`);
    outcome.isChanged ||= result.text !== part.text;
    outcome.hasNotes ||= result.lines.length > 0;
    outcome.converted += result.converted;
    outcome.failures += result.lost.length;
    isStream = part.form === "json";
    texts.push(result.text);
  }
  // In a stream that has `---`, kubectl reads only one JSON value of each document.
  return { ...outcome, text: isStream && isJoined ? joined(texts) : texts.join("") };
}

function advice(kustomization: string, kind: string): string {
  const targets = `Also convert this ${path.basename(kustomization)}, its overlays and their patches: a patch whose target has the old kind is passed over`;
  return kind === KIND
    ? `lists a ${KIND} now. ${targets}. Kustomize also needs the component examples/kustomize here. See lockedcron convert --help`
    : `lists a ${kind} now. ${targets}`;
}

/** One stream of documents, as `kubectl apply -f -` reads it. */
function joined(texts: readonly string[]): string {
  const filled = texts.filter((each) => each !== "");
  const parts = filled.map((text, i) => {
    if (i === 0) return text;
    const separator = text.startsWith("---") ? "" : "---\n";
    return `${filled[i - 1]?.endsWith("\n") === true ? "" : "\n"}${separator}${text}`;
  });
  return parts.join("");
}
