import { Link } from '@tanstack/react-router'
import type { Overview } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import { plural } from '../../format/quantities.ts'
import { shownState } from '../brokers/shown-state.ts'
import { NodeControls } from './node-controls.tsx'

export function NodeCard({ node, overview }: { node: Overview['nodes'][number]; overview: Overview }) {
  const name = `Node ${node.id}`
  const isLocal = node.id === overview.nodeId
  const facts = [
    node.isBroker ? `${plural(node.leaders, 'leader')} · ${plural(node.replicas, 'replica')}` : 'Controller only',
    isLocal && 'serves this page',
  ]
  return (
    <section className="card node" aria-label={name} data-state={node.state}>
      <header>
        <h2>
          {node.isBroker ? (
            <Link to="/brokers/$id" params={{ id: String(node.id) }}>
              {name}
            </Link>
          ) : (
            name
          )}
        </h2>
        <div className="row">
          {node.id === overview.controllerId && <Badge tone="info">Active controller</Badge>}
          <StateBadge state={shownState(node, overview)} />
        </div>
      </header>
      <p className="muted">{facts.filter(Boolean).join(' · ')}</p>
      {overview.canControlNodes && <NodeControls id={node.id} isLocal={isLocal} />}
    </section>
  )
}
