/** Several kinds of resources on one node. */
import { brokerCases } from './broker-cases.ts'
import type { SweepCase } from './limited-node.ts'
import { metadataCases } from './metadata-cases.ts'

/** Fills each kind until the node rejects it, and then continues with the next one. */
function inSequence(...kinds: readonly SweepCase[]): SweepCase {
  let index = 0
  return {
    list: '/groups',
    round: async (node, round) => {
      const rejection = await kinds[index]!.round(node, round)
      return rejection !== null && ++index === kinds.length ? rejection : null
    },
  }
}

const { schemas, 'offset-metadata': offsets } = brokerCases
const { 'topic-configs': configs } = metadataCases

export const mixedCases: Readonly<Record<string, SweepCase>> = {
  'groups-last': inSequence(schemas!, configs!, offsets!),
  'groups-first': inSequence(offsets!, configs!, schemas!),
}
