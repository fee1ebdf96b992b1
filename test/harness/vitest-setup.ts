import { flushCompileCache } from "node:module";
import { afterAll, aroundEach, expect } from "vitest";
import { keepLogsOfFile, keepLogsOfTest } from "../../tools/lab/logs.ts";

const { testPath = "" } = expect.getState();

keepLogsOfFile(testPath);
aroundEach((runTest, { task }) => keepLogsOfTest(testPath, task.fullTestName, runTest));
// Node would write it at the exit, but vitest kills its workers.
afterAll(() => flushCompileCache());
