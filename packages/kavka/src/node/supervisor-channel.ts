/** A node's end of the IPC channel to the `kavka cluster` process that started it. */
import type { Supervisor } from '@kavka/node'
import type { ControlRequest, ControlResponse, Serving } from '../supervisor/messages.ts'

/** Other process managers open an IPC channel too, so the channel alone does not identify `kavka cluster`. */
export const SUPERVISED_VARIABLE = '_KAVKA_SUPERVISED'

export interface SupervisorChannel extends Supervisor {
  serving(message: Serving): void
}

type Outcome = Pick<ControlResponse, 'nodes' | 'problem'>

const GONE = { nodes: [], problem: 'The kavka cluster process has exited' }

/** Null unless `kavka cluster` started this process. */
export function connectToSupervisor(): SupervisorChannel | null {
  if (process.env[SUPERVISED_VARIABLE] === undefined || process.send === undefined) return null
  const pending = new Map<number, (response: Outcome) => void>()
  let nextId = 0
  const settle = (id: number, response: Outcome): void => {
    pending.get(id)?.(response)
    pending.delete(id)
  }
  process.on('message', (response: ControlResponse) => settle(response.id, response))
  process.on('disconnect', () => pending.forEach((_, id) => settle(id, GONE)))
  process.channel?.unref()
  const ask = (command: ControlRequest['command']): Promise<Outcome> =>
    new Promise((resolve) => {
      const id = nextId++
      pending.set(id, resolve)
      process.send!(
        { kind: 'control', id, command } satisfies ControlRequest,
        (error: Error | null) => error && settle(id, GONE),
      )
    })
  return {
    // The callback ignores the error that occurs if the supervisor has exited.
    serving: (message) => void process.send!(message, () => {}),
    nodes: async () => (await ask(null)).nodes,
    control: async (nodeId, action) => (await ask({ nodeId, action })).problem,
  }
}
