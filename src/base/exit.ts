/**
 * Ends the process as a top-level `await` would, which the CommonJS of the bundle lacks. A program that throws ends at once, also
 * if it handles other rejections. One whose promise is never settled does not end with 0.
 */
export function exitWith(program: () => Promise<number>): void {
  process.exitCode = 1;
  program().then(
    (exitCode) => void (process.exitCode = exitCode),
    (error: unknown) =>
      process.nextTick(() => {
        throw error;
      }),
  );
}
