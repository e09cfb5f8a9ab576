import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { allSides } from './clusters/compared-cluster.ts'
import type { Side } from './clusters/compared-cluster.ts'
import { baselineCommand } from './clusters/kavka-side.ts'
import type { LaunchOptions } from './clusters/pass-cluster.ts'
import type { Measurement, Profile, Sizes } from './measurement.ts'
import { HEADLINE, PUBLISHED_ROUNDS, publishedMeasurements } from './published.ts'
import type { Section } from './report/document.ts'

/** The parsed command line. */
export interface CompareOptions extends LaunchOptions {
  readonly action: 'measure' | 'publish' | 'report' | 'list' | 'help'
  /** The part of the docs that `publish` and `report` write. */
  readonly section: Section
  readonly measurements: readonly Measurement[]
  readonly sides: readonly Side[]
  readonly rounds: number
  readonly directory: string
  readonly resume: boolean
  /** Explicitly given sizes. The others come from the resumed results file or the defaults. */
  readonly sizes: Partial<Sizes>
}

export const defaultSizes: Sizes = {
  megabytes: 300,
  warmMegabytes: 1000,
  seconds: 10,
  idleSeconds: 5,
  recoveryMegabytes: 10_000,
}

const RECORD_BYTES = 1024
const PROFILES = ['quick', 'full', 'matrix'] as const

export const usage = `npm run bench -- compare [OPTIONS]: Apache Kafka and Kavka alternately on this machine under the same load.
  --publish             measure the second table of docs/reference/performance.md (${PUBLISHED_ROUNDS} rounds, over an hour) and write it there with its chart
  --headline            the rows with default settings, one round; the limited-disk rows need root on Linux
                        With --publish or --report, write them into the README and the first table of that page
  --quick               the core rows, five rounds in about 20 minutes (--profile quick)
  --profile NAME        quick, full (default), or matrix: every combination of the produce measurements too
  --only NAME,NAME      these measurements only; a trailing * is a wildcard within the profile
  --sides NAME,NAME     some of ${allSides.join(', ')} (default all)
  --baseline DIR        run the built checkout in DIR as kavka-released, in every selected measurement
                        (with --headline, only in those on a warm cluster)
  --cpu-prof DIR        write CPU profiles of Kavka's nodes to DIR
  --rounds N            default 5
  --megabytes N         data volume of a produce measurement (default ${defaultSizes.megabytes}); --records N: the same in records of 1 KiB
  --warm-megabytes N    data volume of one warm-up step; warm-up ends when the CPU cost stops falling (default ${defaultSizes.warmMegabytes})
  --seconds N           duration of fixed-rate measurements (default ${defaultSizes.seconds})
  --idle-seconds N      duration of idle measurements (default ${defaultSizes.idleSeconds})
  --recovery-megabytes N  data volume to recover after a kill (default ${defaultSizes.recoveryMegabytes})
  --out DIR             directory for results.jsonl, comparison.md and comparison.svg (default .cache/compare)
  --resume              continue the run in DIR, skipping completed measurements
  --report              measure nothing; write the results in DIR into docs/reference/performance.md and its chart
  --list                list the measurements`

/** Throws an error with a user-facing message if the arguments are invalid. */
export function parseCompareOptions(
  args: readonly string[],
  all: readonly Measurement[],
  defaultDirectory: string,
): CompareOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      publish: { type: 'boolean', default: false },
      headline: { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
      profile: { type: 'string' },
      only: { type: 'string' },
      sides: { type: 'string' },
      baseline: { type: 'string' },
      'cpu-prof': { type: 'string' },
      rounds: { type: 'string' },
      megabytes: { type: 'string' },
      records: { type: 'string' },
      'warm-megabytes': { type: 'string' },
      seconds: { type: 'string' },
      'idle-seconds': { type: 'string' },
      'recovery-megabytes': { type: 'string' },
      out: { type: 'string', default: defaultDirectory },
      resume: { type: 'boolean', default: false },
      report: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.megabytes !== undefined && values.records !== undefined)
    throw new Error('--megabytes and --records are mutually exclusive')
  const isFixedTable = values.publish && !values.headline
  const selection = (
    [...(isFixedTable ? (['only', 'sides'] as const) : []), 'profile', 'quick', 'report', 'cpu-prof'] as const
  ).find((option) => values[option])
  if (values.publish && selection !== undefined) throw new Error(`--publish cannot be combined with --${selection}`)
  const records = positive('records', values.records)
  const megabytes = records === undefined ? positive('megabytes', values.megabytes) : (records * RECORD_BYTES) / 1e6
  const profile = profileOf(values.profile ?? (values.quick ? 'quick' : 'full'))
  const only = values.only ?? (values.headline ? HEADLINE.join(',') : undefined)
  const selected = only === undefined ? ofProfile(all, profile) : chosen(all, profile, only)
  const measurements = isFixedTable ? publishedMeasurements(all) : selected
  const baseline = values.baseline === undefined ? undefined : resolve(values.baseline)
  // A wrong path must fail now, not after the other sides were measured.
  if (baseline !== undefined) baselineCommand(baseline)
  return {
    action: (['help', 'list', 'report', 'publish'] as const).find((action) => values[action]) ?? 'measure',
    section: values.headline ? 'headline' : 'comparison',
    measurements: measurements.map((one) =>
      baseline !== undefined && (!values.headline || one.phase === 'warm') ? withBaseline(one) : one,
    ),
    baseline,
    cpuProfiles: values['cpu-prof'] === undefined ? undefined : resolve(values['cpu-prof']),
    sides: values.sides === undefined ? allSides : values.sides.split(',').map(sideOf),
    rounds: positive('rounds', values.rounds) ?? (values.headline ? 1 : values.publish ? PUBLISHED_ROUNDS : 5),
    directory: values.out,
    resume: values.resume,
    sizes: given({
      megabytes,
      warmMegabytes: positive('warm-megabytes', values['warm-megabytes']),
      seconds: positive('seconds', values.seconds),
      idleSeconds: positive('idle-seconds', values['idle-seconds']),
      recoveryMegabytes: positive('recovery-megabytes', values['recovery-megabytes']),
    }),
  }
}

/** Returns the sizes to use. Throws if they differ from those of the resumed comparison. */
export function effectiveSizes(asked: Partial<Sizes>, continued: Sizes | null): Sizes {
  const sizes = { ...defaultSizes, ...continued, ...asked }
  if (continued === null) return sizes
  const changed = (Object.keys(sizes) as (keyof Sizes)[]).filter((key) => sizes[key] !== continued[key])
  if (changed.length > 0) {
    throw new Error(
      `the resumed results were measured with ${changed.map((key) => `${key} ${continued[key]}`).join(', ')}; use another --out`,
    )
  }
  return sizes
}

function withBaseline(measurement: Measurement): Measurement {
  return { ...measurement, sides: [...measurement.sides, 'kavka-released'] }
}

function profileOf(name: string): Profile {
  const profile = PROFILES.find((one) => one === name)
  if (profile === undefined) throw new Error(`--profile must be one of ${PROFILES.join(', ')}`)
  return profile
}

function sideOf(name: string): Side {
  const side = allSides.find((one) => one === name)
  if (side === undefined) throw new Error(`--sides are of ${allSides.join(', ')}`)
  return side
}

function ofProfile(all: readonly Measurement[], profile: Profile): Measurement[] {
  return all.filter((one) => PROFILES.indexOf(one.profile) <= PROFILES.indexOf(profile))
}

function chosen(all: readonly Measurement[], profile: Profile, only: string): Measurement[] {
  const patterns = only
    .split(',')
    .map((pattern) => pattern.trim())
    .filter((pattern) => pattern !== '')
  for (const pattern of patterns) {
    if (!all.some(({ name }) => matches(name, pattern))) throw new Error(`unknown measurement ${pattern} (see --list)`)
  }
  const ofAny = ofProfile(all, profile)
  return all.filter((one) =>
    patterns.some((pattern) => one.name === pattern || (ofAny.includes(one) && matches(one.name, pattern))),
  )
}

function matches(name: string, pattern: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}

function positive(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const value = Number(text)
  if (!(value > 0) || !Number.isFinite(value)) throw new Error(`--${name} must be a positive number`)
  return value
}

function given(sizes: { readonly [Key in keyof Sizes]: Sizes[Key] | undefined }): Partial<Sizes> {
  return Object.fromEntries(Object.entries(sizes).filter(([, value]) => value !== undefined))
}
