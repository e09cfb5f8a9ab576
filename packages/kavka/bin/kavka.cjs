#!/usr/bin/env node
// The `kavka` command. Use only old syntax here: see node-version.cjs.
'use strict'
require('./node-version.cjs').exitIfTooOld()

var word = process.argv.slice(2).find(function (one) { return one[0] !== '-' })
void require('./launch.cjs').launchKavka(word, process.argv)
