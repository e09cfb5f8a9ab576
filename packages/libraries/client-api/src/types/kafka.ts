/** The options of the `Kafka` class. */
import type { Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type { logCreator, Logger, logLevel } from './logger.ts'

export interface KafkaConfig {
  /** The bootstrap servers, as `host:port`. A function is called again when no broker is reachable. */
  brokers: string[] | BrokersFunction
  ssl?: ConnectionOptions | boolean | undefined
  sasl?: SASLOptions | Mechanism | undefined
  clientId?: string | undefined
  connectionTimeout?: number | undefined
  authenticationTimeout?: number | undefined
  /** Has no effect: the client re-authenticates after 85% of the session lifetime. */
  reauthenticationThreshold?: number | undefined
  requestTimeout?: number | undefined
  enforceRequestTimeout?: boolean | undefined
  retry?: RetryOptions | undefined
  socketFactory?: ISocketFactory | undefined
  logLevel?: logLevel | undefined
  logCreator?: logCreator | undefined
}

export type BrokersFunction = () => string[] | Promise<string[]>

export interface RetryOptions {
  /** The longest backoff. Default: 30,000 ms. */
  maxRetryTime?: number
  /** The first backoff. Default: 300 ms. */
  initialRetryTime?: number
  /** The jitter, as a fraction of the backoff. Default: 0.2. */
  factor?: number
  /** The growth of the backoff with each retry. Default: 2. */
  multiplier?: number
  /** Default: 5. */
  retries?: number
  /** Decides whether a crashed consumer restarts. */
  restartOnFailure?: (error: Error) => Promise<boolean>
}

export interface ISocketFactoryArgs {
  host: string
  port: number
  /** Null without TLS, although kafkajs's declarations do not say so. */
  ssl: ConnectionOptions
  /** The factory calls this when the socket is ready for requests. */
  onConnect: () => void
}

export type ISocketFactory = (args: ISocketFactoryArgs) => Socket

export interface OauthbearerProviderResponse {
  value: string
  extensions?: Record<string, string>
}

export type SASLOptions =
  | { mechanism: 'plain'; username: string; password: string }
  | { mechanism: 'scram-sha-256'; username: string; password: string }
  | { mechanism: 'scram-sha-512'; username: string; password: string }
  | { mechanism: 'oauthbearer'; oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
  | {
      mechanism: 'aws'
      authorizationIdentity: string
      accessKeyId: string
      secretAccessKey: string
      sessionToken?: string
    }

export type SASLMechanism = SASLOptions['mechanism']

/** A SASL mechanism that the application implements, such as Amazon MSK's IAM authentication. */
export interface Mechanism {
  mechanism: string
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator
}

export interface Authenticator {
  authenticate: () => Promise<void>
}

export interface AuthenticationProviderArgs {
  host: string
  port: number
  logger: Logger
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | void>
}

export interface SaslAuthenticateArgs<Result> {
  request: SaslAuthenticationRequest
  response?: SaslAuthenticationResponse<Result>
}

export interface SaslAuthenticationRequest {
  /** Returns the message, preceded by its length as an int32. */
  encode: () => Buffer | Promise<Buffer>
}

export interface SaslAuthenticationResponse<Result> {
  /** Receives the broker's message, preceded by its length as an int32. */
  decode: (rawResponse: Buffer) => Buffer | Promise<Buffer>
  parse: (data: Buffer) => Result
}
