/**
 * A share group member built on the application client. It acknowledges each record explicitly, accepting most and
 * releasing or rejecting some. It occasionally leaves or crashes without acknowledging its last records.
 */
import { AcknowledgeType, BrokerError, ShareConsumer } from '@kavka/client'
import type { ShareRecord } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { mayCrashMembers } from '../cluster/cluster-profile.ts'
import type { Invocation } from '../history/recorder.ts'
import { pauseMs } from '../waiting.ts'
import { ClientProcess, countError } from './client-process.ts'

const POLL_MS = 300
const WORK_MS_MAX = 200
/** The probability per poll that the member leaves or crashes. */
const END_SHARE = 0.02
const types = {
  accept: AcknowledgeType.ACCEPT,
  release: AcknowledgeType.RELEASE,
  reject: AcknowledgeType.REJECT,
} as const
const ACKNOWLEDGMENTS = [
  ...Array.from({ length: 16 }, () => 'accept' as const),
  'release',
  'release',
  'reject',
] as const
/** The member had lost its lock on the record, so the acknowledgment had no effect. */
const REFUSED = 'INVALID_RECORD_STATE'

export interface ShareMemberOptions {
  readonly group: string
  readonly name: string
  /** `accepts` accepts every record and never leaves. */
  readonly manner: 'fickle' | 'accepts'
}

export class ShareMember extends ClientProcess<ShareMemberOptions> {
  /** Acknowledgments whose result is pending. */
  readonly #said = new Map<string, Invocation>()

  async run(): Promise<void> {
    while (!this.isStopped) {
      const { access, profile, random } = this.context
      const consumer = new ShareConsumer(
        {
          ...access.properties,
          'group.id': this.options.group,
          'client.id': this.options.name,
          'request.timeout.ms': '3000',
          'share.acknowledgement.mode': 'explicit',
        },
        [this.context.view.topic],
        { connect: access.connect },
      )
      consumer.onAcknowledged((partition, offsets, error) => this.#heard(partition, offsets, error))
      try {
        await this.#live(consumer)
        if (this.isStopped || !mayCrashMembers(profile) || random() < 0.5) await consumer.close()
      } catch (error) {
        countError(this.context, nameOf(error))
      } finally {
        consumer.abort()
        this.#forget()
      }
      if (!this.isStopped) await pauseMs(POLL_MS)
    }
  }

  async #live(consumer: ShareConsumer): Promise<void> {
    const { random } = this.context
    const isFickle = this.options.manner === 'fickle'
    while (!this.isStopped) {
      const records = await consumer.poll(POLL_MS)
      if (isFickle) await pauseMs(random() ** 3 * WORK_MS_MAX)
      const isLast = isFickle && random() < END_SHARE
      for (const record of records) {
        const said = isFickle ? ACKNOWLEDGMENTS[Math.floor(random() * ACKNOWLEDGMENTS.length)]! : 'accept'
        this.#settle(consumer, record, isLast ? 'nothing' : said)
      }
      if (isLast) return
    }
  }

  #settle(consumer: ShareConsumer, record: ShareRecord, said: keyof typeof types | 'nothing'): void {
    const { group, name } = this.options
    const key = `${record.topic}-${record.partition}`
    const delivery = this.context.history.invoke({
      f: 'share-delivery',
      process: name,
      group,
      key,
      offset: record.offset,
      count: record.deliveryCount,
      said,
    })
    if (said === 'nothing') return delivery.info('said nothing')
    const place = `${key} ${record.offset}`
    this.#said.get(place)?.info('came again')
    this.#said.set(place, delivery)
    consumer.acknowledge(record, types[said])
  }

  #heard({ topic, partition }: TopicPartition, offsets: readonly number[], error: Error | null): void {
    if (error !== null) countError(this.context, `acknowledgment ${nameOf(error)}`)
    for (const offset of offsets) {
      const place = `${topic}-${partition} ${offset}`
      const delivery = this.#said.get(place)
      this.#said.delete(place)
      if (error === null) delivery?.ok()
      else if (nameOf(error) === REFUSED) delivery?.fail(REFUSED)
      else delivery?.info(nameOf(error))
    }
  }

  #forget(): void {
    for (const delivery of this.#said.values()) delivery.info('ended')
    this.#said.clear()
  }
}

function nameOf(error: unknown): string {
  if (error instanceof BrokerError) return error.errorName
  return error instanceof Error ? error.name : String(error)
}
