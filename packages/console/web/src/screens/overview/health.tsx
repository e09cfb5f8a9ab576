import { Link } from '@tanstack/react-router'
import type { Overview, Problem } from '../../api/contracts.ts'
import { CodeText } from '../../components/code-text.tsx'
import { Command } from '../../components/command.tsx'
import { Notice } from '../../components/notice.tsx'
import { BrokerLink } from '../../navigation/broker-link.tsx'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { ElectLeadersButton } from '../brokers/elect-leaders-button.tsx'
import { ReplicationFactorButton } from '../rebalancing/replication-factor-button.tsx'

const TONES = { critical: 'danger', warning: 'warning', info: 'info' } as const
const QUORUM_KINDS: readonly Problem['kind'][] = [
  'no-controller',
  'controllers-down',
  'controllers-replaced',
  'few-voters',
]
const REPLICATION_FACTOR_ADVISED = 3

/** The fix of a problem, its evidence, and links to the things that it names. */
function Explanation({ problem, overview }: { problem: Problem; overview: Overview }) {
  const { kind, fix, command, evidence, nodes, topics } = problem
  const brokers = overview.nodes.filter((node) => node.isBroker).map((node) => node.id)
  const linked = nodes.filter((id) => brokers.includes(id))
  const isOfQuorum = QUORUM_KINDS.includes(kind) || linked.length < nodes.length
  return (
    <>
      <p>
        <CodeText text={fix} />
      </p>
      {command !== null && kind !== 'unpreferred-leaders' && <Command text={command} />}
      {evidence.map((fact) => (
        <p key={fact} className="muted">
          {fact}
        </p>
      ))}
      <div className="row problem-links">
        {kind === 'unpreferred-leaders' && <ElectLeadersButton />}
        {kind === 'single-replica' && brokers.length > 1 && (
          <ReplicationFactorButton topic={null} initial={Math.min(REPLICATION_FACTOR_ADVISED, brokers.length)} />
        )}
        {(problem.reason === 'reassignment' || kind === 'placement-stalled') && (
          <Link to="/rebalancing">Rebalancing</Link>
        )}
        {kind === 'reassignment' && <Link to="/reassignments">Reassignments</Link>}
        {kind.startsWith('link-') && <Link to="/links">Links</Link>}
        {isOfQuorum && <Link to="/quorum">Quorum</Link>}
        {linked.map((id) => (
          <BrokerLink key={id} id={id} />
        ))}
        {topics.map((topic) => (
          <TopicLink key={topic} topic={topic} />
        ))}
      </div>
    </>
  )
}

/** The most severe fault is explained in full. The other faults are folded, because they are often its consequences. */
export function Health({ overview }: { overview: Overview }) {
  const { status, summary, problems } = overview
  const [first, ...others] = problems.filter(({ severity }) => severity !== 'info')
  const notes = problems.filter(({ severity }) => severity === 'info')
  return (
    <section className="stack" aria-label="Cluster health" aria-live="polite">
      {first === undefined ? (
        <Notice tone={status === 'healthy' ? 'good' : 'warning'} title={summary} />
      ) : (
        <Notice tone={TONES[first.severity]} title={first.cause}>
          <Explanation problem={first} overview={overview} />
          {others.map((problem, index) => (
            <details key={`${problem.kind} ${index}`} className="problem">
              <summary>{problem.cause}</summary>
              <Explanation problem={problem} overview={overview} />
            </details>
          ))}
        </Notice>
      )}
      {notes.length > 0 && (
        <div className="columns">
          {notes.map((problem) => (
            <Notice
              key={`${problem.kind} ${problem.reason} ${problem.nodes.join()}`}
              tone={problem.reason === 'configuration' ? 'warning' : 'info'}
              title={problem.cause}
            >
              <Explanation problem={problem} overview={overview} />
            </Notice>
          ))}
        </div>
      )}
    </section>
  )
}
