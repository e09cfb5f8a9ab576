import { Fragment } from 'react'
import type { LinkDetail } from '../../api/contracts.ts'
import { CodeText } from '../../components/code-text.tsx'
import { Command } from '../../components/command.tsx'
import { Notice } from '../../components/notice.tsx'
import { UnreachableBrokers } from '../../components/unreachable-brokers.tsx'
import { plural } from '../../format/quantities.ts'

const SHOWN_MAX = 10

function Omitted({ of, link }: { of: readonly unknown[]; link: string }) {
  return (
    of.length > SHOWN_MAX && (
      <p>
        … and {of.length - SHOWN_MAX} more. <code>kavka link status {link} --json</code> lists all.
      </p>
    )
  )
}

/** The stopped partitions with their choices, and the errors that the brokers are retrying. */
export function LinkNotices({ link }: { link: LinkDetail }) {
  const { name, stops, stoppedPartitions, findings } = link
  const problems = findings.filter(({ level, code }) => level === 'error' && code !== 'partition-stopped')
  return (
    <>
      <UnreachableBrokers ids={link.unreachableBrokers} omitted="parts of the lag" />
      {stops.length > 0 && (
        <Notice tone="danger" title={`The link has stopped copying ${plural(stoppedPartitions, 'partition')}`}>
          {stops.slice(0, SHOWN_MAX).map(({ topic, partitions, reason, message, choices }, index) => (
            <details key={`${topic} ${partitions[0]}`} className="link-stop" open={index === 0}>
              <summary>
                {topic}: {plural(partitions.length, 'partition')} ({reason})
              </summary>
              <p>
                <CodeText text={`${topic}-${partitions[0]}: ${message}`} />
              </p>
              {choices.map(({ choice, effect, command }) => (
                <Fragment key={choice}>
                  <p>{effect}:</p>
                  <Command text={command} />
                </Fragment>
              ))}
            </details>
          ))}
          <Omitted of={stops} link={name} />
        </Notice>
      )}
      {problems.length > 0 && (
        <Notice tone="warning" title={`The link has ${plural(problems.length, 'problem')}`}>
          {problems.slice(0, SHOWN_MAX).map(({ code, message }, index) => (
            <p key={index}>
              <code>{code}</code> <CodeText text={`${message}.`} />
            </p>
          ))}
          <Omitted of={problems} link={name} />
        </Notice>
      )}
    </>
  )
}
