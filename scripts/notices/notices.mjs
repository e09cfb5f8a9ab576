// Derives the third-party notices of a bundle from the files that the bundler put into it.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Separates notices. It is longer than any rule inside a license. */
const RULE = `\n\n${'='.repeat(100)}\n\n`
const LEGAL_FILE = /^(licen[cs]e|notice|copying|ofl)([.-]|$)/i
const FONT = /\.(woff2?|ttf|otf)$/
const APACHE = 'Licensed under the Apache License, Version 2.0, whose text is in the file LICENSE of the Kavka package.'

/** Third-party material in Kavka's own sources. A bundle that contains `mark` needs the notice. */
const VENDORED = [
  {
    mark: 'package google.protobuf;',
    notice: `Protocol Buffers: google/protobuf/*.proto, without comments and code generation options (BSD-3-Clause)\n\n${textOf(join(import.meta.dirname, 'protocol-buffers.txt'))}`,
  },
  {
    mark: 'package google.type;',
    notice: `Google APIs: google/type/*.proto, without comments and code generation options (Apache-2.0)\n\nCopyright Google LLC\n${APACHE}`,
  },
  {
    mark: 'package confluent.type;',
    notice: `confluent-kafka for Python: confluent/**/*.proto, printed from their descriptors (Apache-2.0)\n\nCopyright Confluent Inc.\n${APACHE}`,
  },
]

/** One notice for each package and each piece of vendored material. Throws if a license is unknown. */
export function noticesOf(inputs) {
  const files = [...new Set(inputs)].filter((file) => existsSync(file)).sort()
  const { '': own = [], ...packages } = Object.groupBy(files, (file) => homeOf(file) ?? '')
  const ownText = own.map(textOf).join('\n')
  return [
    ...Object.entries(packages).map(([home, used]) => packageNotice(home, used)),
    ...own.filter((file) => FONT.test(file)).map(fontNotice),
    ...VENDORED.filter(({ mark }) => ownText.includes(mark)).map(({ notice }) => notice),
  ]
}

/** Also merges the texts of several bundles, without repeating a notice. */
export function noticesText(notices) {
  const unique = new Set(notices.flatMap((text) => text.trim().split(RULE)).filter((notice) => notice !== ''))
  return `${[...unique].sort().join(RULE)}\n`
}

function homeOf(file) {
  return /^.*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0]
}

/** A directory or a file of a package can have another license or copyright holder than the package. */
function packageNotice(home, used) {
  const { name, version, license, author } = JSON.parse(textOf(join(home, 'package.json')))
  const directories = new Set([home])
  for (const file of used) for (let at = dirname(file); at.length > home.length; at = dirname(at)) directories.add(at)
  const texts = [...directories].flatMap(legalTextsIn)
  const headers = used.flatMap((file) => copyrightCommentsIn(textOf(file)))
  // Some packages of the AWS SDK ship no license file. Their authors and license are stated in package.json.
  if (texts.length === 0 && license === 'Apache-2.0' && author?.name !== undefined)
    texts.push(`Author: ${author.name}\n${APACHE}`)
  if (texts.length === 0 && headers.length === 0)
    throw new Error(`${name} ${version} is bundled, but has neither a license file nor a copyright comment`)
  return [`${name} ${version} (${license})`, ...new Set([...texts, ...headers])].join('\n\n')
}

function fontNotice(file) {
  const texts = legalTextsIn(dirname(file))
  if (texts.length === 0) throw new Error(`${file} is bundled, but its directory has no license file`)
  return [basename(file), ...texts].join('\n\n')
}

function legalTextsIn(directory) {
  const names = readdirSync(directory).filter((name) => LEGAL_FILE.test(name) && !/\.([cm]?[jt]s|map)$/.test(name))
  return names.sort().map((name) => textOf(join(directory, name)))
}

function copyrightCommentsIn(source) {
  if (!/copyright/i.test(source)) return []
  const comments = source.match(/^\/\*[^]*?\*\/|(?:^\/\/.*\n)+/gm) ?? []
  return comments
    .filter((comment) => /copyright (\(c\)|©|\d{4})/i.test(comment))
    .map((comment) => comment.replaceAll(/^ ?(\/\*+!?|\*+\/?|\/\/) ?|\*\/$/gm, '').trim())
}

function textOf(file) {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim()
}
