import { accessSync, constants } from 'node:fs'
import { errorText } from '@kavka/chaos'
import { makeDirectory } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'

/** Fails before a test starts, instead of losing its report. */
export function prepareReportDirectory(directory: string): void {
  try {
    makeDirectory(directory)
    accessSync(directory, constants.W_OK)
  } catch (error) {
    throw new UsageError(
      `kavka: cannot write to ${directory} (${errorText(error)}); choose another directory with --report`,
    )
  }
}
