import type { VNode } from "preact";
import type { LockedCronJob } from "../../api/types.ts";
import { lateStartWarning } from "../../client/facts/late-start.ts";
import { useSlowNow } from "../cluster/cluster.ts";
import { useTemplate } from "../cluster/use-template.ts";

interface Props {
  object: LockedCronJob;
  /** The oldest time that the dialog asks for. */
  tick: number | undefined;
}

export function LateStart({ object, tick }: Props): VNode | null {
  const text = lateStartWarning(object, useTemplate(object), tick, useSlowNow());
  return text === undefined ? null : <p>{text}</p>;
}
