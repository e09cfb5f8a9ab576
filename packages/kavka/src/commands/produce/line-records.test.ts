import type { RecordSlice } from '@kavka/client'
import type { InputOptions } from '../record-input.ts'
import { lineConverter } from './line-records.ts'
import type { Transform } from './line-records.ts'

describe.each<Transform | null>([null, () => null])('with the transform %p', (transform) => {
  test.each<[string, InputOptions, string | null, string | null]>([
    ['a:b', {}, null, 'a:b'],
    ['a::b::c', { keySeparator: '::' }, 'a', 'b::c'],
    ['a:', { keySeparator: '::', key: 'k' }, 'k', 'a:'],
    [':', { keySeparator: ':' }, '', ''],
    ['a:', { keySeparator: ':', emptyAsNull: true }, 'a', null],
    ['a', { tombstone: true }, 'a', null],
  ])('converts %s with %j', (line, options, key, value) => {
    const destination = { topic: 't', partitionCount: () => 2, transform }
    const convert = lineConverter({ ...options, partition: 1, header: ['h=v'] }, destination)
    const record = convert(Buffer.from(`::${line}::`), 2, 2 + line.length) as RecordSlice
    expect(record.key?.toString('utf8', record.keyStart, record.keyEnd) ?? null).toBe(key)
    expect(record.value?.toString('utf8', record.valueStart, record.valueEnd) ?? null).toBe(value)
    expect([record.partition, record.headers]).toEqual([1, [{ key: 'h', value: Buffer.from('v') }]])
  })
})
