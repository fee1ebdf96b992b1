/** The image and the command of each container in the Job template. */
import type { Container } from "../../api/spec/job.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { shellWord } from "../../base/text.ts";
import { imagesOf } from "../../domain/takeover/reference.ts";
import { FactList } from "../why/fact-list.tsx";
import { codeFact, type Fact } from "../why/facts.ts";

export function Containers({ object }: { object: LockedCronJob }) {
  const { jobTemplate, cronJobRef } = object.spec;
  const { initContainers = [], containers = [] } = jobTemplate?.spec.template.spec ?? {};
  const isOnly = initContainers.length + containers.length === 1;
  return (
    <section>
      <h2>What it runs</h2>
      {cronJobRef !== undefined && (
        <FactList
          facts={[...codeFact("CronJob", cronJobRef.name), ...codeFact("Image", imagesOf(object))]}
        />
      )}
      {[...initContainers, ...containers].map((one, i) => {
        const kind = i < initContainers.length ? "Init container" : "Container";
        return (
          <FactList
            key={one.name}
            facts={[...(isOnly ? [] : codeFact(kind, one.name)), ...programOf(one)]}
          />
        );
      })}
    </section>
  );
}

const wordsOf = (list: unknown): string[] =>
  Array.isArray(list) ? list.map((word) => shellWord(String(word))) : [];

function programOf(container: Container): Fact[] {
  const [command, args] = [wordsOf(container.command), wordsOf(container.args)];
  return [
    ...codeFact("Image", container.image),
    ...(command.length > 0
      ? codeFact("Command", [...command, ...args].join(" "))
      : [
          { name: "Command", value: "the entrypoint of the image" },
          ...codeFact("Arguments", args.join(" ")),
        ]),
  ];
}
