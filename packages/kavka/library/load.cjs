// Loads bundles on first use for programs that import the package.
'use strict'
const { versionError } = require('../bin/node-version.cjs')

if (versionError !== null) throw new Error(versionError)

const { bundleFile } = require('../bin/newest-build.cjs')

exports.load = (name) => require(bundleFile(name))
