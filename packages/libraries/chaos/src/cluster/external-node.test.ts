import { NotConnectedError } from '@kavka/client'
import type { NodeControl } from '../deployments/deployment.ts'
import type { ClusterAccess } from './cluster-access.ts'
import { ExternalNode } from './external-node.ts'

const BROKER = { nodeId: 1, host: 'kafka-1', port: 9092, rack: null }

function nodeOf(run: NodeControl['run']) {
  const open = jest.fn(async () => ({ request: () => Promise.reject(new Error('no response')), close: () => {} }))
  const access = { open, monitor: { refresh: async () => {}, cluster: { broker: () => BROKER } } }
  const control = { restartsItself: false, run, label: String, manualCommand: String }
  return { open, node: new ExternalNode(BROKER, control, access as unknown as ClusterAccess) }
}

test('one slow connection does not prevent a fault', async () => {
  const { node, open } = nodeOf(async () => {})
  open.mockRejectedValueOnce(new NotConnectedError(BROKER, 'connection timed out'))
  await node.kill()
  expect(node.isRunning).toBe(false)
})

test('resumes after a failed pause, and repeats a failed resume', async () => {
  const actions: string[] = []
  const { node } = nodeOf(async (action) => {
    if (actions.push(action) < 3) throw new Error('timed out')
  })
  await expect(node.pause()).rejects.toThrow('timed out')
  await node.restore()
  expect(actions).toEqual(['pause', 'resume', 'resume'])
})

test('a resume does not overtake a pending pause', async () => {
  const finished: string[] = []
  const started = Promise.withResolvers<void>()
  const { node } = nodeOf(async (action) => {
    started.resolve()
    if (action === 'pause') await new Promise(setImmediate)
    finished.push(action)
  })
  await Promise.all([node.pause(), started.promise.then(() => node.resume())])
  expect(finished).toEqual(['pause', 'resume'])
})
