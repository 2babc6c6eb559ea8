/** Returns the command lines below the heading `Examples:` of a help, without their comments. */
export function examplesIn(help: string): string[] {
  const blocks = help.match(/(?<=^Examples?\b.*:\n)( {2}.*\n?)+/gm) ?? [];
  return blocks
    .flatMap((block) => block.trimEnd().split('\n'))
    .map((line) => line.trim().replace(/ {3,}.*/, ''));
}
