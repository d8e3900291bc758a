// Package settingscheck tests that what the user sets is what runs. It has only tests.
//
// The tests sample command lines that combine flags, --set, --vary, cases and short forms, and make two checks:
//
//   - Each setting reaches the scenario of every run, or is refused, or is named in a warning.
//   - Each file or command that lightcone offers as the same run gives the same digests.
//
// Both checks watch the runs that a command executes, so neither needs expected numbers or the wording of a message.
// To cover a new flag or short form, add a row to the table in knobs_test.go.
//
// A third check sets each key of the schema alone, and requires another run, an error or a note. It finds a new key or
// parameter by itself. Its exemptions, with their reasons, are in everykey_tables_test.go.
//
// A fourth check sets each key of every store's starter to the value that it already has, and requires the same run.
//
// The tests have a package of their own because they turn off drawing, which would take most of their time.
package settingscheck
