import type { Overview } from '../../api/contracts.ts'
import { Command } from '../../components/command.tsx'
import { Notice } from '../../components/notice.tsx'
import { ElectLeadersButton } from '../brokers/elect-leaders-button.tsx'

const TONES = { critical: 'danger', warning: 'warning', info: 'info' } as const

/** The most severe problem is explained in full. The others are usually its consequences. */
export function Health({ overview: { status, summary, problems } }: { overview: Overview }) {
  const [first, ...others] = problems
  return (
    <section className="stack" aria-label="Cluster health" aria-live="polite">
      {(first === undefined || status === 'healthy') && (
        <Notice tone={status === 'healthy' ? 'good' : 'warning'} title={summary} />
      )}
      {first !== undefined && (
        <Notice tone={TONES[first.severity]} title={first.cause}>
          <p>{first.fix}</p>
          {first.kind === 'unpreferred-leaders' ? (
            <div>
              <ElectLeadersButton />
            </div>
          ) : (
            first.command !== null && <Command text={first.command} />
          )}
          {others.map((problem) => (
            <p key={problem.cause} className="muted">
              {problem.cause}
            </p>
          ))}
        </Notice>
      )}
    </section>
  )
}
