import { ApiKey, ErrorCode, uuidFromBytes } from '@kavka/protocol'
import type { LinkRecord, UpdateLinkResponse } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import type { LinkChange } from './link-change.ts'

const LINK: LinkRecord = {
  linkId: uuidFromBytes(Buffer.alloc(16, 7)),
  name: 'old',
  version: 0,
  state: 'active',
  sourceClusterId: 'source',
  isReversed: false,
  topicPattern: '.*',
  excludePattern: '',
  groupPattern: '.*',
  copiesAcls: true,
  copiesQuotas: true,
  throttle: 0,
  replicationFactor: 0,
  configs: [],
  properties: [],
}
const entries = ['quota of ann']

function quotaChange(isRemoved: boolean): LinkChange {
  const entity = [{ entityType: 'user', entityName: 'ann' }]
  const ops = [{ key: 'producer_byte_rate', value: 1_000, remove: isRemoved }]
  return {
    kind: 'access',
    version: 0,
    entries,
    isRemoved,
    request: { entries: [{ entity, ops }], validateOnly: false },
  }
}

function linkedCluster() {
  const cluster = new TestCluster().start(1)
  const update = (change: LinkChange): number =>
    cluster.request<UpdateLinkResponse>(ApiKey.UpdateLink, 0, {
      brokerId: 1,
      linkId: LINK.linkId,
      change: Buffer.from(JSON.stringify(change)),
    }).errorCode
  update({ kind: 'put', link: LINK })
  update({ kind: 'entries', entries, isRemoved: false })
  return { cluster, update }
}

test('a delayed request does not create an entry that the link has deleted', () => {
  const { cluster, update } = linkedCluster()
  expect(update(quotaChange(false))).toBe(ErrorCode.NONE)
  expect(cluster.image.clientQuotas.size).toBe(1)
  expect(update(quotaChange(true))).toBe(ErrorCode.NONE)
  expect(update(quotaChange(false))).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(cluster.image.clientQuotas.size).toBe(0)
})

test('a delayed request has no effect after the link has changed', () => {
  const { cluster, update } = linkedCluster()
  update({ kind: 'put', link: { ...LINK, version: 1, copiesQuotas: false } })
  expect(update(quotaChange(false))).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(cluster.image.clientQuotas.size).toBe(0)
})
