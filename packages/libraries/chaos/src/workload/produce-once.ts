import { errorName } from '@kavka/protocol'
import type { BrokerClient } from './broker-client.ts'
import { errorOf } from './broker-client.ts'

export type Produced = { readonly baseOffset: number } | { readonly error: string }

const PURGATORY_MS_MAX = 4000

/** Sends one batch with acks=all over a connected client. */
export async function produceOnce(
  client: BrokerClient,
  topic: string,
  partition: number,
  records: Buffer,
): Promise<Produced> {
  try {
    const { responses } = await client.request('Produce', 9, {
      acks: -1,
      timeoutMs: PURGATORY_MS_MAX,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    })
    const answer = responses[0]!.partitionResponses[0]!
    return answer.errorCode === 0 ? { baseOffset: answer.baseOffset } : { error: errorName(answer.errorCode) }
  } catch (error) {
    return { error: errorOf(error) }
  }
}
