import { eventually } from '../../support/process/eventually.ts'
import { NAME } from './release.ts'
import type { Release } from './release.ts'

/** Keeps node 0 from starting, by giving its volume another node's ID. Returns the repair. */
export async function breakFirstNode(release: Release): Promise<() => Promise<void>> {
  const volume = await release.kubectl('get', 'pvc', `data-${NAME}-0`, '--output=jsonpath={.spec.volumeName}')
  const path = await release.kubectl('get', 'pv', volume, '--output=jsonpath={.spec.local.path}')
  async function restartAs(id: number): Promise<void> {
    await release.shell(`sed -i 's/^node.id=.*/node.id=${id}/' meta.properties*`, path)
    await release.kubectl('delete', 'pod', `${NAME}-0`)
  }
  await restartAs(9)
  return () => restartAs(0)
}

/** Resolves when the restart Job has replaced pod 0, and has seen that the node still fails. */
export async function restartIsBlocked(release: Release): Promise<void> {
  const isBlocked = async (): Promise<boolean> => {
    const log = await release.kubectl('logs', `job/${NAME}-restart`)
    const hasFailed = ((await release.pods())[0]?.status.containerStatuses?.[0]?.restartCount ?? 0) > 0
    if (!hasFailed || !log.includes(`Waiting for pod ${NAME}-0, which is Running`)) throw new Error(log)
    return true
  }
  await eventually(isBlocked, { what: 'the Job waits for pod 0', withinMs: 180_000, everyMs: 1_000 })
}
