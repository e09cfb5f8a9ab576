/** A node's end of the IPC channel to the `kavka cluster` process that started it. */
import type { Supervisor } from '@kavka/node'

/** Other process managers open an IPC channel too, so the channel alone does not identify `kavka cluster`. */
export const SUPERVISED_VARIABLE = '_KAVKA_SUPERVISED'

export type NodeAction = Parameters<Supervisor['control']>[1]
export type SupervisedNodes = Awaited<ReturnType<Supervisor['nodes']>>

export interface SupervisorRequest {
  readonly id: number
  /** Null only lists the nodes. */
  readonly command: { readonly nodeId: number; readonly action: NodeAction } | null
}

export interface SupervisorResponse {
  readonly id: number
  readonly nodes: SupervisedNodes
  readonly problem: string | null
}

const GONE = { nodes: [], problem: 'The kavka cluster process has exited' }

/** Null unless `kavka cluster` started this process. */
export function connectToSupervisor(): Supervisor | null {
  if (process.env[SUPERVISED_VARIABLE] === undefined || process.send === undefined) return null
  const pending = new Map<number, (response: Omit<SupervisorResponse, 'id'>) => void>()
  let nextId = 0
  const settle = (id: number, response: Omit<SupervisorResponse, 'id'>): void => {
    pending.get(id)?.(response)
    pending.delete(id)
  }
  process.on('message', (response: SupervisorResponse) => settle(response.id, response))
  process.on('disconnect', () => pending.forEach((_, id) => settle(id, GONE)))
  process.channel?.unref()
  const ask = (command: SupervisorRequest['command']): Promise<Omit<SupervisorResponse, 'id'>> =>
    new Promise((resolve) => {
      const id = nextId++
      pending.set(id, resolve)
      process.send!({ id, command } satisfies SupervisorRequest, (error: Error | null) => error && settle(id, GONE))
    })
  return {
    nodes: async () => (await ask(null)).nodes,
    control: async (nodeId, action) => (await ask({ nodeId, action })).problem,
  }
}
