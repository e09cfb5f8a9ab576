import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pauseMs, startAll } from '@kavka/chaos'
import { flipBitIn } from './bit-flips.ts'
import type { Nemesis } from './nemesis.ts'

const HEAD_START_MS = 1_000

/** Always targets the same node as the other corruption faults, so that intact replicas remain. */
export const flipAndCrash: Nemesis = {
  name: 'flip-and-crash',
  does: 'all nodes are killed, a bit in any file of one replica is flipped, and that node starts first',
  reach: 'majority',
  target: 'alone',
  needs: [],
  managedOnly: true,
  async strike({ cluster: { nodes }, view, random }) {
    const victim = nodes.at(-1)!
    const hosted = view.partitions().filter(({ key }) => view.replicas(key).includes(victim.nodeId))
    const home = victim.dataDirectory!
    await Promise.all(nodes.map((node) => node.kill()))
    const files = hosted
      .flatMap(({ key }) => readdirSync(join(home, key)).map((name) => join(key, name)))
      .filter((file) => statSync(join(home, file)).isFile() && statSync(join(home, file)).size > 0)
    const candidates = random.below(2) === 0 ? files : files.filter((file) => file.endsWith('.log'))
    const file = candidates[random.below(Math.max(1, candidates.length))]
    const rot = file === undefined ? [] : [{ nodeId: victim.nodeId, file, ...flipBitIn(join(home, file), random) }]
    const where = rot[0] === undefined ? 'no file' : `${rot[0].file} at byte ${rot[0].at}`
    return {
      description: `kill -9 of all nodes and bit flip in ${where} of node ${victim.nodeId}`,
      mayEnd: nodes.map(({ nodeId }) => nodeId),
      rot,
      heal: async () => {
        await Promise.all([victim.start(), pauseMs(HEAD_START_MS).then(() => startAll(nodes.slice(0, -1)))])
      },
    }
  },
}
