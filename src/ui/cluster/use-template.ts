import { useEffect, useState } from "preact/hooks";
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { readTemplate } from "../../client/facts/template.ts";
import { useCluster } from "./cluster.ts";

/** undefined while the CronJob of a reference has not been read. */
export function useTemplate(object: LockedCronJob): JobTemplate | undefined {
  const { client } = useCluster();
  const [template, setTemplate] = useState(object.spec.jobTemplate);
  useEffect(() => {
    let isNewest = true;
    void readTemplate(client, object).then((read) => isNewest && setTemplate(read));
    return () => void (isNewest = false);
  }, [client, object.metadata.uid, object.metadata.generation, object.status?.cronJob?.generation]);
  return template;
}
