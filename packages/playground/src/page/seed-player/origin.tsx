import { Notice, Status } from '@meerkat/console/shared';
import { encodeSeedLink } from '../../seeds/seed-link.ts';
import { commandOf } from '../../seeds/seed-run.ts';
import { t } from '../base/language.ts';
import { version } from '../base/version.ts';
import type { Inspection } from './inspection.ts';

/** The command and the hash of a run, and how to pass it on. */
export function Origin({ inspection: { run, link } }: { inspection: Inspection }) {
  const { options, hash, droppedMessages } = run;
  return (
    <section>
      <h2>{t('Repeat this run', '重现这次运行')}</h2>
      {options.fault !== undefined && (
        <a href={encodeSeedLink({ options: { ...options, fault: undefined } })}>
          {t('Run the same seed without the fault', '去掉故障，运行同一个种子')}
        </a>
      )}
      <code class="seed-command">
        {commandOf(options)
          .split(/(?<= )(?=--\w)/)
          .map((part) => (
            <span key={part}>{part}</span>
          ))}
      </code>
      <p>
        {t('Hash of the trace: ', '轨迹的哈希：')}
        <code>{hash}</code>
      </p>
      {link?.hash === hash && (
        <Status tone="ok">{t('The same as in the original run', '与原始运行一致')}</Status>
      )}
      <small>
        {t(
          'A seed gives this run only in the build that made it. For an unreleased build, press Save and send the file instead of a link.',
          '只有在同一个构建中，种子才会产生这次运行。如果构建尚未发布，请点击“保存”，发送文件而不是链接。',
        )}
      </small>
      {droppedMessages > 0 && (
        <Status tone="warning">
          {t(
            `The run is long: its first ${droppedMessages} messages are left out.`,
            `运行记录过长：最早的 ${droppedMessages} 条消息已省略。`,
          )}
        </Status>
      )}
    </section>
  );
}

/** Warns if the run differs from the one that its link was made for. */
export function OtherBuildWarning({ inspection: { run, link } }: { inspection: Inspection }) {
  if (link?.hash === undefined || link.hash === run.hash) return null;
  const isSameRelease = (link.version ?? version) === version;
  const build = isSameRelease ? t('another build', '另一个构建') : `Meerkat ${link.version}`;
  return (
    <Notice tone="warning" isAlert>
      {t(
        `This is not the original run: its hash is ${run.hash} instead of ${link.hash}. The link probably comes from ${build}. Open it there, or ask for a saved file.`,
        `这不是原来的那次运行：哈希是 ${run.hash}，而不是 ${link.hash}。链接很可能来自${build}。请在那里打开，或索取保存的文件。`,
      )}
    </Notice>
  );
}
