import { ApiKey, ErrorCode, uuidFromBytes, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, UpdateLinkResponse } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { updateLinkRequest } from './link-change-messages.ts'
import type { LinkChange } from './link-change.ts'
import { newTerm } from './runner-term.ts'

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
const entries = [
  { kind: 'quota', value: { entity: [{ type: 'user', name: 'ann' }], key: 'producer_byte_rate', value: 1_000 } },
] as const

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
  const update = (change: LinkChange, term = ZERO_UUID): number => {
    const { apiVersion, body } = updateLinkRequest({ brokerId: 1, linkId: LINK.linkId, term }, change)
    return cluster.request<UpdateLinkResponse>(ApiKey.UpdateLink, apiVersion, body).errorCode
  }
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

test('a term ends with the next term or version, and a delayed request does not restore it', () => {
  const { cluster, update } = linkedCluster()
  const termOf = (byte: number) => newTerm(cluster.image.links, LINK, uuidFromBytes(Buffer.alloc(16, byte)))
  const first = termOf(1)
  expect([update(first), update(first), update(quotaChange(false), first.term)]).toEqual([0, 0, 0])
  const second = termOf(2)
  expect(update(second)).toBe(ErrorCode.NONE)
  expect(update(first)).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(update(quotaChange(true), first.term)).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(update({ kind: 'barrier' }, second.term)).toBe(ErrorCode.NONE)
  update({ kind: 'put', link: { ...LINK, version: 1 } })
  expect(update({ kind: 'barrier' }, second.term)).toBe(ErrorCode.INVALID_UPDATE_VERSION)
  expect(update(termOf(3))).toBe(ErrorCode.INVALID_UPDATE_VERSION)
})
