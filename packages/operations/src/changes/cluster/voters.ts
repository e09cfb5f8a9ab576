/** Adds and removes voters of the controller quorum. */
import {
  addVoter,
  BrokerError,
  describeQuorum,
  QuorumChangeError,
  removeVoter,
  unregisterController,
} from '@kavka/client'
import type { KafkaClient, QuorumDescription } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { counted, numbered } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal } from '../plan.ts'

const CONVERSION =
  'The quorum is static. It becomes dynamic (kraft.version=1), and the nodes can then not be downgraded below version 0.3.0.'

interface Steps {
  readonly action: 'add' | 'remove'
  readonly nodes: readonly number[]
}

export interface VoterChange extends Steps {
  /** Called after each node, because a later one can fail. */
  readonly onChanged?: (text: string) => void
}

export interface VoterEvidence extends QuorumDescription {
  /** The controller judges which voters are live, so only a preview predicts its rejection. */
  readonly isShown: boolean
}

export const votersChange: Change<
  VoterChange,
  VoterEvidence,
  Steps & { readonly converts: boolean },
  QuorumDescription
> = {
  read: async (client, _input, isShown) => ({ ...(await describeQuorum(client)), isShown }),

  plan({ action, nodes }, quorum) {
    const { voters, observers, leaderId, isDynamic } = quorum
    const voterOf = (id: number) => voters.find((voter) => voter.id === id)
    const isCandidate = (id: number) => observers.some((one) => one.id === id && one.isLive && one.endpoints.length > 0)
    // Voters that are down go first, which keeps a live majority. The leader goes last, which saves elections.
    const rankOf = (id: number): number => (id === leaderId ? 2 : Number(voterOf(id)?.isLive ?? true))
    const ordered = [...new Set(nodes)].toSorted((a, b) => rankOf(a) - rankOf(b))
    const changed = ordered.filter((id) =>
      action === 'add' ? voterOf(id)?.isLive !== true : voterOf(id) !== undefined,
    )
    const kept = voters.filter(({ id }) => !changed.includes(id))
    const added = action === 'add' ? changed.length : 0
    const [size, live] = [kept.length + added, kept.filter(({ isLive }) => isLive).length + added]
    const spare = live - (Math.floor(size / 2) + 1)
    const effects = changed.map((id): Effect => {
      if (action === 'remove') return { kind: 'deletes', text: `Removes voter ${id}.` }
      return { kind: 'creates', text: `${voterOf(id) ? 'Replaces the former disk of' : 'Adds'} voter ${id}.` }
    })
    const converts = !isDynamic && changed.length > 0
    if (converts) effects.unshift({ kind: 'revokes', text: CONVERSION })
    if (changed.length > 0 && spare >= 0) {
      const text = `The quorum then has ${counted(size, 'voter')}, and tolerates ${counted(spare, 'more failure')}.`
      effects.push({ kind: 'affects', text })
    }
    const refusals: Refusal[] = []
    if (action === 'remove' && (size === 0 || (spare < 0 && quorum.isShown))) {
      const cause =
        size === 0 ? 'no voter would remain' : `only ${live} of the ${size} remaining voters would be running`
      const text = `Cannot remove ${numbered('node', nodes)}: ${cause}. Add or start another voter first.`
      refusals.push({ code: 'INVALID_REQUEST', text })
    }
    return {
      summary: `${action === 'add' ? 'Add' : 'Remove'} ${numbered('voter', nodes)}`,
      targets: [
        {
          type: 'quorum',
          name: 'of controllers',
          id: voters
            .map(({ id }) => id)
            .toSorted((a, b) => a - b)
            .join(),
        },
      ],
      effects: refusals.length > 0 ? [] : effects,
      unknown: changed
        .filter((id) => action === 'add' && !isCandidate(id))
        .map((id) => `Node ${id} is not a running controller. It is added only if it appears within 5 s.`),
      refusals,
      steps: { action, nodes: ordered, converts },
    }
  },

  async apply(client, { action, nodes }, { onChanged }) {
    for (const id of nodes) {
      const text = await (action === 'add' ? add : remove)(client, id).catch((error: unknown) => {
        throw error instanceof QuorumChangeError ? new BrokerError(ErrorCode.INVALID_REQUEST, error.message) : error
      })
      onChanged?.(text)
    }
    return describeQuorum(client)
  },
}

async function add(client: KafkaClient, id: number): Promise<string> {
  const outcome = await addVoter(client, id)
  if (outcome === 'unchanged') return `Node ${id} is a voter already.`
  return outcome === 'added' ? `Added voter ${id}.` : `Replaced the former disk of voter ${id}.`
}

async function remove(client: KafkaClient, id: number): Promise<string> {
  const outcome = await removeVoter(client, id)
  const { observers, isDynamic } = await describeQuorum(client)
  // The registration of a running controller tells the cluster which versions it supports.
  const isRunning = observers.some((observer) => observer.id === id && observer.isLive)
  if (isDynamic && !isRunning) await unregisterController(client, id)
  return outcome === 'removed' ? `Removed voter ${id}.` : `Node ${id} is not a voter.`
}
