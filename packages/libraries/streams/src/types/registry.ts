export interface SchemaRegistryOptions {
  /** One URL, or several of the same registry. `mock://` keeps schemas in memory, for the test driver. */
  readonly url: string | readonly string[]
  /** HTTP basic authentication, or a bearer token. A function is called for each request, so it can renew the token. */
  readonly auth?:
    | { readonly username: string; readonly password: string }
    | { readonly token: string | (() => string | Promise<string>) }
  /** TLS options for `https` URLs, in PEM format. */
  readonly ssl?: { readonly ca?: Pem | Pem[]; readonly cert?: Pem; readonly key?: Pem; readonly passphrase?: string }
  /** How long an unavailable registry is retried before the application stops. Default: 300,000 ms. */
  readonly retryTimeout?: number
}

type Pem = string | Buffer

export interface SchemaReference {
  /** The Avro full name, the Protobuf import path or the `$ref`. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

/** The subject is `TOPIC-key` or `TOPIC-value`, also for repartition and changelog topics. */
export interface RegistrySerdeOptions {
  /**
   * The schema that values are written with. Avro and Protobuf records are also read as this schema. Without it,
   * a record is read as its own schema, and written with the latest version of the subject.
   */
  readonly schema?: string | object
  readonly references?: readonly SchemaReference[]
  /** With false, `schema` must already be registered under each subject that is written. Default: true. */
  readonly autoRegister?: boolean
}

export interface AvroSerdeOptions extends RegistrySerdeOptions {
  /** The type that a long is read as. With `number` (the default), a value beyond 53 bits is an error. */
  readonly longs?: 'number' | 'bigint'
}

export interface ProtobufSerdeOptions extends RegistrySerdeOptions {
  readonly schema?: string
  /** The name of the message, with or without its package. Default: the first message of the schema. */
  readonly message?: string
}
