// Package conventions contains only tests, which enforce the rules of the repository: which packages and
// libraries each package may import, that exported names are documented, style rules that no linter
// checks, that the tests are cheap to build, that the docs quote real code and link to existing files, and
// that the built binary writes the documented files.
//
// Each source rule is a function from packages to violations, so that it can also be tested on code that
// breaks it (see TestRulesDetectViolations).
package conventions
