// Runs the scripts in the arguments on one node, one after the other, also after a failure.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

for (const script of process.argv.slice(2)) {
  const command = ["--test-reporter=spec", fileURLToPath(new URL(script, import.meta.url))];
  if (spawnSync(process.execPath, command, { stdio: "inherit" }).status !== 0) {
    console.error(`${script} has failed`);
    process.exitCode = 1;
  }
}
