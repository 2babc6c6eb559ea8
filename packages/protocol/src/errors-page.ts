import { type ErrorRow, errorTable } from './errors.ts';

/** Generates `docs/reference/errors.md` from the error table. */
export function generateErrorsPage(): string {
  return `${head}${errorTable.map(rowText).join('')}`;
}

const head = `<!-- Generated from packages/protocol/src/errors.ts by \`npm run generate\`. Do not edit: a test compares. -->
# Error codes

ZooKeeper's error codes (\`KeeperException.Code\`), as servers send them and clients report them. A
reply with a code other than 0 has no body. The exception is the reply to a multi, in which each
operation has its own code.

| Code | Name | Meaning |
|---:|---|---|
`;

function rowText({ code, name, meaning }: ErrorRow): string {
  return `| ${code} | ${name} | ${meaning} |\n`;
}
