// Compiles the native client that `npm run package:try` needs, so that CI can do this in advance.
import { resolve } from 'node:path'
import { builtKafkaJavascript } from './kafka-javascript.ts'

console.log(`Built ${builtKafkaJavascript(resolve(import.meta.dirname, '../..'))}`)
