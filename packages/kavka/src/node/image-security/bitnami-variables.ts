/** The variables that the start script of Bitnami's image reads. These variables are not Kafka settings. */
import { propertyNameOfVariable, readTextFile } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'
import { bitnamiConfigFile } from '../image-paths.ts'

type Environment = Readonly<Record<string, string | undefined>>

const SCRIPT_VARIABLE = new RegExp(
  `^KAFKA_(${[
    'CLIENT_(USERS|PASSWORDS|LISTENER_NAME|LISTENER|SASL_MECHANISM)',
    '(BROKER|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)',
    'CERTIFICATE_PASSWORD',
    'TLS_(TYPE|TRUSTSTORE_FILE|INTER_BROKER_AUTH|(.+_)?CLIENT_AUTH)',
  ].join('|')})(_FILE)?$|^KAFKA_(OPTS|CFG_SASL_ENABLED_MECHANISMS)_FILE$`,
)

export class BitnamiVariables {
  readonly #environment: Environment
  readonly #root: string

  constructor(environment: Environment, root: string) {
    this.#environment = environment
    this.#root = root
  }

  /** Whether the environment was written for Bitnami's image. */
  get areUsed(): boolean {
    return this.names.length > 0 || Object.keys(this.#environment).some((variable) => variable.startsWith('KAFKA_CFG_'))
  }

  get defineUsers(): boolean {
    return this.names.some((name) => /^KAFKA_(CLIENT|BROKER|INTER_BROKER|CONTROLLER)_PASSWORD/.test(name))
  }

  /** The script variables that are set. */
  get names(): readonly string[] {
    return Object.keys(this.#environment).filter((variable) => SCRIPT_VARIABLE.test(variable))
  }

  /**
   * Returns the variable's value, or the content of the file that `NAME_FILE` names. Returns null if the result is
   * empty.
   */
  get(name: string): string | null {
    const path = this.#environment[`${name}_FILE`] ?? ''
    const value =
      path === '' ? (this.#environment[name] ?? '') : this.read(path, `${name}_FILE`).replace(/[\r\n]+$/, '')
    return value === '' ? null : value
  }

  /** Reads a file. `origin` is the variable that refers to it, for the error message. */
  read(path: string, origin: string, reader: (path: string) => string = readTextFile): string {
    try {
      return reader(path)
    } catch (error) {
      throw new UsageError(`kavka: cannot read ${path} (${origin}): ${(error as Error).message}`)
    }
  }

  /** The path of a mounted file in Bitnami's configuration directory, or null. */
  configFile(name: string): string | null {
    return bitnamiConfigFile(name, this.#environment, this.#root)
  }

  /** Returns the properties without the keys that were derived from the names of the start script's variables. */
  removedFrom(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    const derived = new Set(this.names.map(propertyNameOfVariable))
    return new Map([...properties].filter(([key]) => !derived.has(key)))
  }
}
