import { ApiKey, ErrorCode, FORMAT_LEVEL_FEATURE } from '@kavka/protocol'
import type { NodeId, Offset } from '@kavka/protocol'
import { joiningError } from '../metadata/features/outdated-nodes.ts'
import { registeredFeatures } from '../metadata/features/readable-parts.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { ControllerNode, outcomeOf } from '../testing/controller-node.ts'
import { jsonRecordCodec } from '../testing/json-record-codec.ts'
import { testUuid } from '../testing/test-cluster.ts'

const V0_7 = registeredFeatures.filter(({ name }) => name !== 'kavka.handover')
const V0_5 = V0_7.filter(({ name }) => name !== 'kavka.reassignment.check')
const [BROKER, VOTER] = [1 as NodeId, 101 as NodeId]
const REMEDY = /Run 0\.7\.0 on all nodes and `kavka cluster upgrade --finalize` first, or stop all nodes/

type Features = typeof registeredFeatures

/** Broker 1 and controller 101 have registered with these features, and controller 100 is active. */
async function upgradedFrom(features: Features, level: 4 | 5): Promise<ControllerNode> {
  const node = await new ControllerNode().activate()
  const { quorum } = node
  const common = { incarnationId: testUuid(7), endpoints: [], features }
  const state = { rack: null, logDirs: [], cordonedLogDirs: [], fenced: false, inControlledShutdown: false }
  const records: MetadataRecord[] = [
    { kind: 'feature-level', name: FORMAT_LEVEL_FEATURE, level: level === 5 ? 5 : 0 },
    { kind: 'register-controller', controllerId: VOTER, ...common },
    { kind: 'register-broker', brokerId: BROKER, brokerEpoch: 'offset-of-batch', ...common, ...state },
  ]
  quorum.follow(VOTER)
  const offset = quorum.log.length as Offset
  quorum.log.push({ offset, epoch: quorum.role.epoch, kind: 'data', payload: jsonRecordCodec.encode(records) })
  quorum.commit()
  return node.activate()
}

async function registerController(node: ControllerNode, controllerId: number, features: Features): Promise<unknown> {
  const reply = outcomeOf(
    node.request(ApiKey.ControllerRegistration, 0, {
      controllerId,
      incarnationId: testUuid(8),
      listeners: [],
      features: features.map(({ name, min, max }) => ({ name, minSupportedVersion: min, maxSupportedVersion: max })),
    }),
  )
  await node.settle()
  return reply.value
}

describe.each([
  ['0.5.0', V0_5, 5, 'a release before 0.7.0'],
  ['0.7.0 at level 4', V0_7, 4, 'format level is below 5'],
] as const)('with registrations of %s', (_, features, level, cause) => {
  test('a node stops if such a controller has registered it', async () => {
    const { image } = (await upgradedFrom(features, level)).loader
    expect(joiningError(image, VOTER, [])).toMatch(REMEDY)
    expect(joiningError(image, VOTER, [])).toContain(cause)
  })

  test('the controller stops if such a broker is still running', async () => {
    const node = await upgradedFrom(features, level)
    expect(await node.heartbeat(BROKER)).toMatchObject({ kind: 'not-controller' })
    expect(node.failures).toEqual([expect.stringMatching(REMEDY)])
  })

  test('such a node cannot register again', async () => {
    const node = await upgradedFrom(features, level)
    await registerController(node, 100, registeredFeatures)
    expect(await registerController(node, VOTER, features)).toMatchObject({
      body: { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: expect.stringMatching(REMEDY) },
    })
  })

  test('nodes that were all stopped join one by one, after the controller itself', async () => {
    const node = await upgradedFrom(features, level)
    expect(await registerController(node, 102, registeredFeatures)).toMatchObject({ kind: 'not-controller' })
    for (const id of [100, 102])
      expect(await registerController(node, id, registeredFeatures)).toMatchObject({ body: { errorCode: 0 } })
    expect(joiningError(node.loader.image, 100 as NodeId, [VOTER])).toBeNull()
    expect(node.failures).toEqual([])
  })
})

test('nodes of 0.7.0 at level 5 run together with this release', async () => {
  const node = await upgradedFrom(V0_7, 5)
  expect(joiningError(node.loader.image, VOTER, [VOTER])).toBeNull()
  expect(await registerController(node, VOTER, V0_7)).toMatchObject({ body: { errorCode: 0 } })
  void node.heartbeat(BROKER)
  await node.settle()
  expect(node.failures).toEqual([])
})
