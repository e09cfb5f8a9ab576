import { Pause, Play, RotateCw, Zap } from 'lucide-react'
import { commands } from '../../api/contracts.ts'
import type { NodeList } from '../../api/contracts.ts'
import { request } from '../../api/request.ts'
import { ROOT_URL } from '../../api/root.ts'
import { useResource } from '../../api/use-resource.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Notice } from '../../components/notice.tsx'

const ACTIONS = {
  kill: {
    label: 'Kill',
    icon: Zap,
    effect: 'The process ends at once, as in a crash. Other brokers become the leaders of its partitions.',
  },
  pause: {
    label: 'Pause',
    icon: Pause,
    effect: 'The process stops responding, like an unreachable host. Failover waits for broker.session.timeout.ms.',
  },
  resume: { label: 'Resume', icon: Play, effect: 'The process continues, catches up and rejoins the ISR.' },
  restart: {
    label: 'Restart',
    icon: RotateCw,
    effect: 'The node starts with its existing data, catches up and rejoins the ISR.',
  },
} as const
const AVAILABLE = { running: ['kill', 'pause', 'restart'], paused: ['resume', 'kill'], stopped: ['restart'] } as const

/**
 * Only `kavka cluster` offers these actions. None of them loses data, so the user does not have to type a name to
 * confirm.
 */
export function NodeControls({ id, isLocal }: { id: number; isLocal: boolean }) {
  const nodes = useResource<NodeList>('/nodes', 1000).data?.nodes
  const node = nodes?.find((one) => one.id === id)
  if (node === undefined) return null
  const peer = nodes?.find((one) => one.id !== id && one.state === 'running' && one.consoleUrl !== null)
  return (
    <div className="row actions">
      {AVAILABLE[node.state].map((action) => {
        const { label, icon, effect } = ACTIONS[action]
        return (
          <ActionButton
            key={action}
            label={label}
            icon={icon}
            clusterOperation="ALTER"
            dialog={(close) => (
              <ActionDialog
                title={`${label} node ${id}`}
                submitLabel={`${label} node`}
                command={commands.controlNode(node, action, ROOT_URL)}
                run={() => request('POST', `/nodes/${id}/${action}`)}
                onClose={close}
              >
                <p>{effect}</p>
                {isLocal && (
                  <Notice tone="warning" title="This node serves the page that you are viewing">
                    {peer && (
                      <p>
                        To watch the failover, use <a href={peer.consoleUrl!}>the console of node {peer.id}</a>.
                      </p>
                    )}
                  </Notice>
                )}
              </ActionDialog>
            )}
          />
        )
      })}
    </div>
  )
}
