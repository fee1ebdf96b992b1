import { object, type Field } from "./object.ts";

export function fleetField(): Field {
  return object(
    "Several clusters have this LockedCronJob, and each run starts in one of them. Write {} to use it. See docs/fleet.md.",
    {
      prefer: {
        description:
          "The clusters that go first, in this order. Without it, each LockedCronJob gets its own order.",
        type: "array",
        maxItems: 10,
        items: { type: "string", maxLength: 63, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" },
        "x-kubernetes-list-type": "atomic",
      },
      takeOverAfterSeconds: {
        description:
          "When the cluster that has the newest run is silent for so long, another one takes over, and catchUp decides whether this run starts again. The lost cluster may have run it. Without this field, the others wait until it returns, or until a person marks it as lost.",
        type: "integer",
        minimum: 600,
        maximum: 604_800,
      },
    },
  );
}

const text = (description: string): Field => ({ description, type: "string" });
const clusters = (description: string): Field => ({
  description,
  type: "array",
  items: { type: "string" },
  "x-kubernetes-list-type": "atomic",
});

export function fleetStatusField(): Field {
  return object("In a fleet: what this cluster knows of the LockedCronJob in the others.", {
    cluster: text("The name of this cluster."),
    drained: {
      description: "This cluster is drained. It gets no new runs, also no triggers and backfills.",
      type: "boolean",
    },
    turn: text("Another cluster that has the turn: it starts a run, or has an active one."),
    active: clusters(
      "The other clusters that have this LockedCronJob, and would start its runs. One with an older release is not listed.",
    ),
    inactive: clusters(
      "The other clusters that have it, and start no scheduled runs. It is suspended there, or has a schedule that does not count. Or the cluster is paused or drained.",
    ),
    standsBack: text("Why its runs start elsewhere: RunsOutsideFleet or ScheduleDiffers."),
    passedOn: object("A trigger of this cluster that runs in the cluster that has the turn.", {
      trigger: text("The id of the trigger."),
      cluster: text("The cluster in which it runs."),
    }),
  });
}
