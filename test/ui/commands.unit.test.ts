import { expect, it, onTestFinished } from "vitest";
import { chooseCluster } from "../../src/ui/parts/commands.ts";
import { withTimes } from "../../src/ui/parts/message.ts";

it("a command in a message of the page gets the context, and keeps its times", () => {
  chooseCluster({ context: "prod" });
  onTestFinished(() => chooseCluster({}));
  const time = "2027-01-01T02:00:00Z";
  const text = withTimes(`Run ${time} failed: lockedcron retry report -n team --run ${time}`);
  expect(text).not.toContain(`Run ${time}`);
  expect(text).toContain(`lockedcron retry report -n team --context prod --run ${time}`);
});
