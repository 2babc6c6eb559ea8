// Entry point of the `meerkat` command. It loads nothing before it has checked the version of
// Node.js, because an older one fails somewhere later, with an error that does not name the cause.
const { node, bun, deno } = process.versions;
if (Number.parseInt(node, 10) < 26 && (bun ?? deno) === undefined) {
  console.error(
    `Cannot start Meerkat: ${process.execPath} is Node.js ${node}. Put Node.js 26 or later first on the PATH`,
  );
  process.exit(1);
}
await import('./run-command.ts');

export {};
