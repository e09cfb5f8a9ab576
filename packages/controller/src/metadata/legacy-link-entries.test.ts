import { uuidFromBytes } from '@kavka/protocol'
import { ledgerOf } from './link-ledger.ts'
import { linksPart } from './links-part.ts'
import type { Links } from './links-part.ts'
import { decodePartRecord, encodePartRecord } from './part-records.ts'
import type { PartRecord } from './image-parts.ts'

const ID = uuidFromBytes(Buffer.alloc(16, 7))

/** As release 0.4.0 stores them. */
const STORED = [
  'acl {"principal":"User:ann","host":"*","resourceType":"TOPIC","resourceName":"orders","patternType":"LITERAL","operation":"READ","permission":"ALLOW"}',
  'quota {"entity":[{"type":"client-id","name":null},{"type":"user","name":"ann"}],"key":"request_percentage","value":12.5}',
  'group {"groupId":"my workers","epoch":1}',
  'group-setting ["workers","share.isolation.level","read_committed"]',
  'former-offset {"groupId":"shop","isActive":true,"topic":"orders","partition":0,"offset":3,"leaderEpoch":0}',
  'truncated-offset {"groupId":"shop","topic":"orders","partition":0,"offset":9}',
  'failure {"subject":"groups","name":null,"message":"Failed to copy the groups"}',
  'upstream {"subject":"acls","clusterIds":["east"]}',
  `warning {"commandId":"${ID}","action":"promote","timeMs":5,"warning":0,"start":0,"text":"Group shop"}`,
  `warning {"commandId":"${ID}","action":"resolve","timeMs":5,"choice":"recopy","topic":"orders","warning":0,"start":0,"text":"A"}`,
  `term 3 ${ID}`,
  `replaced-topic "${ID}"`,
  `emptied-topic "${ID}"`,
  'uncopied-topic "jobs"',
  'hidden-name "hr.*"',
  'failed-subject "acls"',
  'followed-group "workers"',
  'used-group "shop"',
]

function replayed(records: Iterable<PartRecord>): Links {
  let links = linksPart.empty
  for (const written of records) {
    const record = decodePartRecord(encodePartRecord(written))
    links = linksPart.records[record.kind as 'link-entry'].replay(links, record as never)
  }
  return links
}

function legacyRecords(texts: readonly string[], isRemoved = false): PartRecord[] {
  return texts.map((entry) => ({ kind: 'link-entry', linkId: ID, entry, isRemoved }))
}

test('a snapshot has typed records with the same entries', () => {
  const links = replayed(legacyRecords(STORED))
  const snapshot = [...linksPart.snapshot(links)]
  expect(snapshot.map(({ kind }) => kind)).toEqual(STORED.map(() => 'link-ledger'))
  expect(replayed(snapshot)).toEqual(links)
  expect(ledgerOf(links, ID).values('setting')).toEqual([
    { groupId: 'workers', name: 'share.isolation.level', value: 'read_committed' },
  ])
})

test('a typed record removes the entry that a text has added', () => {
  const removals = [...linksPart.snapshot(replayed(legacyRecords(STORED)))].map((one) => ({ ...one, isRemoved: true }))
  expect(replayed([...legacyRecords(STORED), ...removals]).ledgers.size).toBe(0)
})

test('replay drops obsolete, unknown and malformed entries', () => {
  const texts = [
    'chained-topic "orders"',
    'deleted-offsets {"groupId":"shop","topic":"orders","timeMs":5}',
    'group-topic ["workers","orders"]',
    'other {}',
    'acl {',
    'acl {"host":7}',
    '',
  ]
  expect(replayed(legacyRecords(texts)).ledgers.size).toBe(0)
})
