import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { allSides } from './clusters/compared-cluster.ts'
import type { Side } from './clusters/compared-cluster.ts'
import { baselineCommand } from './clusters/kavka-side.ts'
import type { LaunchOptions } from './clusters/pass-cluster.ts'
import type { Measurement, Profile, Sizes } from './measurement.ts'
import { PUBLISHED_ROUNDS_MIN } from './published.ts'

/** The parsed command line. */
export interface CompareOptions extends LaunchOptions {
  readonly action: 'measure' | 'tune' | 'publish' | 'report' | 'list' | 'help'
  readonly measurements: readonly Measurement[]
  /** The measurements that also run in pairs with the latest release. */
  readonly paired: readonly Measurement[]
  readonly sides: readonly Side[]
  readonly rounds: number
  readonly directory: string
  readonly resume: boolean
  /** Explicitly given sizes. The others come from the resumed results file or the defaults. */
  readonly sizes: Partial<Sizes>
}

export const defaultSizes: Sizes = {
  megabytes: 150,
  warmMegabytes: 500,
  warmUpStepsMax: 22,
  seconds: 3,
  idleSeconds: 5,
  recoveryMegabytes: 10_000,
}

const PROFILES = ['quick', 'published', 'full'] as const
/** These steps give V8 about a minute. */
export const PAIR_WARM_UP_STEPS = 4
/** Five rounds of 4 s bring the error of a pair below 4%. */
const TUNING = {
  only: 'produce-keyed,produce-single,produce-16K',
  rounds: 5,
  sizes: { warmUpStepsMax: PAIR_WARM_UP_STEPS, seconds: 4 },
}

export const usage = `npm run bench -- compare [OPTIONS]: Apache Kafka and this checkout, alternately under the same load.
It first loads this checkout and the latest release at the same time, in pairs.
  --publish             write the results into the README and docs/reference/performance.md. It needs a clean commit,
                        a quiet host and at least ${PUBLISHED_ROUNDS_MIN} rounds
  --tune                load this checkout and the baseline at the same time, and print their ratios. It first
                        measures its own error with the baseline on both sides; --resume reuses that result
  --quick               leave out the limited disk, TLS and the idle pairs (--profile quick)
  --profile NAME        quick, published (default), or full, which adds startup, failover, transactions and scaling
  --only NAME,NAME      these measurements only; a trailing * is a wildcard
  --sides NAME,NAME     alternate some of ${allSides.join(', ')}, without pairs
  --baseline DIR        alternate with the built checkout in DIR too, without pairs. With --tune, it replaces the release
  --cpu-prof DIR        write CPU profiles of Kavka's nodes to DIR
  --rounds N            default ${PUBLISHED_ROUNDS_MIN}
  --seconds N           duration of each load (default ${defaultSizes.seconds}, and ${TUNING.sizes.seconds} with --tune)
  --megabytes N         data volume of Java's producer (default ${defaultSizes.megabytes})
  --warm-megabytes N    size of the topic that consumers read (default ${defaultSizes.warmMegabytes})
  --idle-seconds N      duration of idle measurements (default ${defaultSizes.idleSeconds})
  --recovery-megabytes N  data volume to recover after a kill (default ${defaultSizes.recoveryMegabytes})
  --out DIR             directory for results.jsonl, comparison.md and comparison.svg (default .cache/compare)
  --resume              continue the run in DIR; repeat only what has failed or ran on a busy host
  --report              measure nothing; publish the results in DIR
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
      tune: { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
      profile: { type: 'string' },
      only: { type: 'string' },
      sides: { type: 'string' },
      baseline: { type: 'string' },
      'cpu-prof': { type: 'string' },
      rounds: { type: 'string' },
      megabytes: { type: 'string' },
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
  const selection = (['tune', 'baseline', 'report', 'cpu-prof'] as const).find((option) => values[option])
  if (values.publish && selection !== undefined) throw new Error(`--publish cannot be combined with --${selection}`)
  const preset = values.tune ? TUNING : undefined
  const rounds = positive('rounds', values.rounds) ?? preset?.rounds ?? PUBLISHED_ROUNDS_MIN
  if (values.publish && rounds < PUBLISHED_ROUNDS_MIN)
    throw new Error(`--publish needs at least ${PUBLISHED_ROUNDS_MIN} rounds`)
  const profile = profileOf(values.profile ?? (values.quick ? 'quick' : 'published'))
  const only = values.only ?? preset?.only
  const measurements = only === undefined ? ofProfile(all, profile) : chosen(all, only)
  const unpaired = values.tune ? measurements.find(({ phase, paired }) => phase !== 'warm' && !paired) : undefined
  if (unpaired !== undefined) throw new Error(`--tune cannot run ${unpaired.name}, which is not a steady load`)
  if (values.tune && values.sides !== undefined) throw new Error('--tune cannot be combined with --sides')
  const baseline = values.baseline === undefined ? undefined : resolve(values.baseline)
  // A wrong path must fail now, not after the other sides were measured.
  if (baseline !== undefined) baselineCommand(baseline)
  const sides = values.sides?.split(',').map(sideOf)
  const alternatesBaseline = baseline !== undefined || sides?.includes('kavka-released')
  const pairable = only === undefined && profile !== 'quick' ? all : measurements
  return {
    action: (['help', 'list', 'report', 'publish', 'tune'] as const).find((action) => values[action]) ?? 'measure',
    measurements: alternatesBaseline ? measurements.map(withBaseline) : measurements,
    paired: baseline === undefined && sides === undefined ? pairable.filter(({ paired }) => paired) : [],
    baseline,
    cpuProfiles: values['cpu-prof'] === undefined ? undefined : resolve(values['cpu-prof']),
    sides: sides ?? allSides,
    rounds,
    directory: values.out,
    resume: values.resume,
    sizes: {
      ...preset?.sizes,
      ...given({
        megabytes: positive('megabytes', values.megabytes),
        warmMegabytes: positive('warm-megabytes', values['warm-megabytes']),
        seconds: positive('seconds', values.seconds),
        idleSeconds: positive('idle-seconds', values['idle-seconds']),
        recoveryMegabytes: positive('recovery-megabytes', values['recovery-megabytes']),
      }),
    },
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
  if (side === undefined) throw new Error(`unknown side ${name}; --sides accepts ${allSides.join(', ')}`)
  return side
}

function ofProfile(all: readonly Measurement[], profile: Profile): Measurement[] {
  return all.filter((one) => PROFILES.indexOf(one.profile) <= PROFILES.indexOf(profile))
}

function chosen(all: readonly Measurement[], only: string): Measurement[] {
  const patterns = only
    .split(',')
    .map((pattern) => pattern.trim())
    .filter((pattern) => pattern !== '')
  for (const pattern of patterns) {
    if (!all.some(({ name }) => matches(name, pattern))) throw new Error(`unknown measurement ${pattern} (see --list)`)
  }
  return all.filter(({ name }) => patterns.some((pattern) => matches(name, pattern)))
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

function given(sizes: { readonly [Key in keyof Sizes]?: Sizes[Key] | undefined }): Partial<Sizes> {
  return Object.fromEntries(Object.entries(sizes).filter(([, value]) => value !== undefined))
}
