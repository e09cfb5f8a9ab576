import type { Terminal } from '../tool.ts'
import { checkedProperties } from './checked-properties.ts'

const terminal = {} as Terminal
const ALICE = { 'sasl.mechanism': 'PLAIN', 'sasl.username': 'alice', 'sasl.password': 'hers' }

test("a tool uses librdkafka's credentials, and rejects those that it would ignore", () => {
  const { 'sasl.jaas.config': jaas } = checkedProperties({ ...ALICE, 'security.protocol': 'SASL_SSL' }, terminal)
  expect(jaas).toContain('PlainLoginModule required username="alice" password="hers";')
  expect(() => checkedProperties(ALICE, terminal)).toThrow('sasl.username is not used')
})
