import assert from 'node:assert/strict'
import * as kavka from '@kavka/client-api'
// A namespace import would miss the error classes, which Node cannot detect in kafkajs's CommonJS module.
import kafkajs from 'kafkajs'
import { World } from './world.ts'
import type { Library, LibraryName, Witness } from './world.ts'

/** A program written for kafkajs. It returns what it observed, which must not depend on the library. */
export type Scenario = (world: World) => Promise<unknown>
export type Scenarios = Readonly<Record<string, Scenario>>

// The constants of this client have the values of the enums of kafkajs, but are not those enums. If the types of the
// libraries are incompatible, this is `unknown` and `compare` does not compile.
const KAVKA = kavka as unknown as typeof kavka extends Library ? Library : unknown

/** Runs the scenario with one library and returns the normalized observation. */
async function observe(scenario: Scenario, name: LibraryName, library: Library, witness: Witness): Promise<unknown> {
  const world = new World(name, library, witness)
  try {
    return world.normalize(await scenario(world))
  } catch (error) {
    throw new Error(`The scenario failed with ${name}: ${String(error)}`, { cause: error })
  } finally {
    await world.dispose()
  }
}

/** Throws if the libraries differ. In the error, "expected" is kafkajs's observation. */
export async function compare(scenario: Scenario, witness: Witness, library: Library = KAVKA): Promise<void> {
  const runs = [observe(scenario, 'kavka', library, witness), observe(scenario, 'kafkajs', kafkajs, witness)] as const
  await Promise.allSettled(runs)
  assert.deepEqual(await runs[0], await runs[1])
}
