import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../paths.ts';

const logging = `log4j.rootLogger=INFO,out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.target=System.err
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d %p %c{1} %m%n
`;

/**
 * Writes a configuration of Hadoop or HBase that logs to stderr. Returns its folder, which belongs
 * on the class path.
 */
export function hadoopSite(
  fileName: string,
  settings: Readonly<Record<string, string | number | boolean>>,
): string {
  const folder = temporaryDirectory('site');
  const properties = Object.entries(settings).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>\n`,
  );
  writeFileSync(
    join(folder, fileName),
    `<configuration>\n${properties.join('')}</configuration>\n`,
  );
  writeFileSync(join(folder, 'log4j.properties'), logging);
  return folder;
}
