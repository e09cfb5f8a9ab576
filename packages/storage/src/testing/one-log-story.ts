/**
 * A randomized test with process kills and power failures. A power failure can keep any subset of the unsynced data.
 * After each restart, the test checks that all durable records exist and that the log is a prefix of the appends. It
 * also checks that all derived state equals the state that is rebuilt from the batches. Each run ends with disk
 * corruption or lost indexes.
 */
import { seededRandom } from '@kavka/kernel'
import { endWithCorruption } from './one-log/corrupt-log.ts'
import { checkRebuiltIndexes } from './one-log/rebuilt-indexes.ts'
import { OwnedLog } from './one-log/owned-log.ts'
import { ProcessEnd } from './one-log/process-end.ts'

/**
 * The second variant has many short process lifetimes, so an interrupted operation finds the leftovers of earlier
 * interrupted operations.
 */
const STORIES = [
  { lives: 5, stepsMax: 60 },
  { lives: 9, stepsMax: 10 },
] as const
/**
 * If a process does not live long enough to write a checkpoint, the next process finds the state that the previous
 * process left.
 */
const FEW_STEPS = 3
/** Long enough for a recovery point checkpoint. */
const UNTIL_CHECKPOINT_MS = 60

export class OneLogStory {
  readonly owned: OwnedLog
  readonly #end: ProcessEnd

  constructor(seed: number) {
    this.owned = new OwnedLog(seed, seededRandom(seed))
    this.#end = new ProcessEnd(this.owned, () => this.step())
  }

  async step(): Promise<void> {
    const { owned } = this
    const { random, movesStart } = owned
    const dice = random.below(24)
    if (dice < 9) owned.appendData()
    else if (dice < 11) owned.endTransaction()
    else if (dice === 11) owned.startEpoch()
    else if (dice === 12) owned.truncate()
    else if (dice === 13 && movesStart) owned.advanceStart()
    else if (dice === 14 && movesStart) owned.startOver()
    else if (dice === 15 && random.below(3) === 0) owned.replaceTopic()
    else if (dice === 16) owned.commit()
    else if (dice === 17) await owned.rest()
    else await owned.fixture.scheduler.advance(random.below(dice === 18 ? UNTIL_CHECKPOINT_MS : 12))
    owned.noteDurable()
  }

  /** Runs one process lifetime, including the next startup. */
  async live(stepsMax: number): Promise<void> {
    const { random } = this.owned
    const steps = random.below(random.below(2) === 0 ? FEW_STEPS : stepsMax)
    for (let step = 0; step < steps; step++) await this.step()
    await this.#end.come()
    await this.start()
  }

  /** Startup itself can be interrupted. */
  async start(): Promise<void> {
    const { owned } = this
    while (owned.random.below(4) === 0) await this.#end.within(() => owned.fixture.tryOpen())
    await owned.fixture.open()
    owned.obtain()
    await owned.check()
  }
}

/** Throws if an invariant is violated. */
export async function playOneLog(seed: number): Promise<void> {
  const story = new OneLogStory(seed)
  const { owned } = story
  await owned.fixture.open()
  owned.obtain()
  const { lives, stepsMax } = STORIES[owned.random.below(2)]!
  for (let life = 0; life < lives; life++) await story.live(stepsMax)
  if (owned.random.below(2) === 0) await checkRebuiltIndexes(owned)
  else await endWithCorruption(story)
}
