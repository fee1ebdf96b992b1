/** status.restore */
import { object, type Field } from "./object.ts";

const time = (description: string): Field => ({ description, type: "string", format: "date-time" });

export const restoreField = (): Field =>
  object("A restore from a backup, until a person has reviewed it. See lockedcron restored.", {
    time: time("When the operator recognised it."),
    problem: { description: "What the backup lacked, and what to do.", type: "string" },
    mayHaveRun: {
      description: "Scheduled times that may have run. They do not start by themselves.",
      type: "array",
      items: object("Times in a row.", {
        first: time("The first one."),
        last: time("The last one."),
        count: { description: "How many they are.", type: "integer", format: "int64", minimum: 0 },
      }),
      "x-kubernetes-list-type": "atomic",
    },
  });
