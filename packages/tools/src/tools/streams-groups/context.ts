import type { KafkaClient } from '@kavka/client'
import type { Terminal } from '../../tool.ts'
import type { StreamsGroupsOptions } from './checks.ts'

/** The shared context of all actions. */
export interface Context {
  readonly client: KafkaClient
  readonly options: StreamsGroupsOptions
  readonly terminal: Terminal
  readonly timeoutMs: number
}
