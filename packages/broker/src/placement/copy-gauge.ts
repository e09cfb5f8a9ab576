/** Measures the copies in flight: the bytes that they have left, and whether their disks have room for them. */
import type { BrokerChannel } from '@kavka/coordinator'
import { roomForCopies } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import type { Copying } from './next-moves.ts'
import { nameOf, sizesIn, takeSurvey } from './survey.ts'
import type { Survey } from './survey.ts'

const MEASURE_INTERVAL_MS = 1_000

export interface CopyMeasurement {
  readonly bytesLeft: number
  /** The copies that their brokers have paused. `place` names the full directory. */
  readonly paused: readonly { readonly copying: Copying; readonly place: string }[]
}

export class CopyGauge {
  readonly #channel: BrokerChannel
  readonly #clock: Clock
  #atMs = -Infinity
  #survey: Survey = new Map()
  #sizes = new Map<number, ReadonlyMap<string, number>>()

  constructor(channel: BrokerChannel, clock: Clock) {
    this.#channel = channel
    this.#clock = clock
  }

  async measure(all: readonly Copying[]): Promise<CopyMeasurement> {
    const atMs = this.#clock.monotonicMs()
    if (all.length > 0 && atMs - this.#atMs >= MEASURE_INTERVAL_MS) {
      const involved = all.flatMap(({ registration }) => registration.replicas)
      const survey = await takeSurvey(this.#channel, involved, all)
      this.#sizes = new Map([...survey.keys()].map((id) => [id, sizesIn(survey, [id])]))
      this.#survey = survey
      this.#atMs = atMs
    }
    return {
      bytesLeft: all.reduce((sum, copying) => sum + this.#bytesLeftOf(copying), 0),
      paused: all.flatMap((copying) => this.#fullPlacesOf(copying).map((place) => ({ copying, place }))),
    }
  }

  #bytesLeftOf(copying: Copying): number {
    const sizeOn = (id: number | null): number | undefined => this.#sizes.get(id ?? -1)?.get(nameOf(copying))
    const { leader, isr } = copying.registration
    const total = sizeOn(leader)
    if (total === undefined) return copying.move.bytes
    const lagging = copying.receivers.filter((id) => !isr.includes(id))
    return lagging.reduce((sum, id) => sum + Math.max(0, total - (sizeOn(id) ?? 0)), 0)
  }

  #fullPlacesOf(copying: Copying): string[] {
    const lagging = copying.receivers.filter((id) => !copying.registration.isr.includes(id))
    return lagging.flatMap((id) =>
      (this.#survey.get(id) ?? [])
        .filter(({ space }) => space !== null && roomForCopies(space) <= 0)
        .filter(({ replicas }) => replicas.some((replica) => nameOf(replica) === nameOf(copying)))
        .map(({ path }) => `${path} of broker ${id}`),
    )
  }
}
