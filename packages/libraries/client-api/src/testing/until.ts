import { sleep, systemScheduler } from '@kavka/kernel'

export async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(systemScheduler, 2)
}
