// @ts-check

// Builds a CommonJS copy of the package in cjs/ for tools, such as Jest, that can't require an ES module.
//
// npm runs this script when it packs the package or installs it from git or a directory. No compiler is available then,
// so the script uses regular expressions to convert named imports and exports. It fails on any import or export
// statement that it can't convert.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'

const at = (/** @type {string} */ path) => new URL(path, import.meta.url)

/** @param {string} path */
function toCommonJS(path) {
  const source = readFileSync(at(path), 'utf8')
  const names = [...source.matchAll(/^export (?:\{ (.+) \} from|(?:async )?(?:function|class|const) (\w+))/gm)].map(([, list, name]) => list ?? name)
  const code = source
    .replace(/^(?:import|export) (\{ [\w, ]+ \}|\w+) from ('.+')$/gm, 'const $1 = require($2)')
    .replace(/^export (?=async|function|class|const)/gm, '')
  const unknown = /^(import|export)\b.*/m.exec(code)
  if (unknown) throw new Error(`${path}: can't convert to CommonJS: ${unknown[0]}`)
  return `'use strict'; ${code}\nmodule.exports = { ${names.join(', ')} }\n` // preserves line numbers
}

mkdirSync(at('cjs/src'), { recursive: true })
writeFileSync(at('cjs/package.json'), '{ "type": "commonjs" }\n')
writeFileSync(at('cjs/index.d.ts'), readFileSync(at('index.d.ts')))
for (const path of ['index.js', ...readdirSync(at('src')).map((name) => `src/${name}`)]) {
  writeFileSync(at(`cjs/${path}`), toCommonJS(path))
}
