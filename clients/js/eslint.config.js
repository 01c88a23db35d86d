// This config covers all JavaScript in the repository. Paths are relative to the repository root, where `npm run lint`
// runs ESLint.

import js from '@eslint/js'
import globals from 'globals'

// These files date from release 48c5697 and are neither linted nor type-checked. Don't add to the list.
const exempt = [
  'clients/js/index.js',
  'clients/js/src/acquire.js',
  'clients/js/src/claim.js',
  'clients/js/src/clock.js',
  'clients/js/src/errors.js',
  'clients/js/src/gateway.js',
  'clients/js/src/http1.js',
  'clients/js/src/lease.js',
  'clients/js/src/locks.js',
  'clients/js/tests/client.test.js',
  'clients/js/tests/conformance.test.js',
  'clients/js/tests/fake-gateway.js',
  'clients/js/tests/gateway.test.js',
  'clients/js/tests/locks.test.js',
  'clients/js/tests/virtual-time.js',
  'examples/leader-election/main.js',
  'internal/admin/console/assets/console.js'
]

// This rule requires each source file to opt in to type checking. The checkJs option can't be used instead, because tsc
// would then also check any exempt file that another file imports.
const tsCheck = {
  create: (context) => ({
    Program(node) {
      if (!/^\/\/ @ts-check$/m.test(context.sourceCode.text)) context.report({ node, message: 'Start the file with // @ts-check.' })
    }
  })
}

const browser = ['internal/admin/console/assets/**', 'e2e/testdata/**']

export default [
  { ignores: [...exempt, 'clients/js/cjs', 'dist', '.tools'] },
  js.configs.recommended,
  { rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { ignores: ['internal/admin/console/assets/**'], languageOptions: { globals: globals.node } },
  { files: browser, languageOptions: { globals: globals.browser } },
  { files: ['**/*.spec.js'], languageOptions: { globals: globals.jest } },
  {
    ignores: ['**/tests/**', '**/testdata/**', '**/eslint.config.js'],
    plugins: { local: { rules: { 'ts-check': tsCheck } } },
    rules: { 'local/ts-check': 'error' }
  }
]
