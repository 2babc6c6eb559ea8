/**
 * Whether a name in a certificate stands for a host name. As in Java, it may have one `*`,
 * which matches any characters but a dot: `*.zk-headless`, `zk-*.example`.
 */
export function matchesHost(pattern: string, host: string): boolean {
  if (!/^\w[\w-]*(\.[\w-]+)*\.?$/.test(host) || !/^[\w.-]*(\*[\w.-]*)?$/.test(pattern))
    return false;
  const [patterns, labels] = [labelsOf(pattern), labelsOf(host)];
  return (
    patterns.length === labels.length &&
    labels.every((label, index) => matchesLabel(patterns[index] ?? '', label))
  );
}

function labelsOf(name: string): string[] {
  return name.toLowerCase().replace(/\.$/, '').split('.');
}

function matchesLabel(pattern: string, label: string): boolean {
  const star = pattern.indexOf('*');
  if (star < 0) return pattern === label;
  return (
    label.startsWith(pattern.slice(0, star)) && label.slice(star).endsWith(pattern.slice(star + 1))
  );
}
