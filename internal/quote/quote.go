// Package quote keeps users' text from being read as shell syntax. It imports only the standard library, so any
// package may use it.
package quote

import "strings"

const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

// Shell quotes an argument for a POSIX shell.
func Shell(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// ShellUnlessPlain is like [Shell], but leaves an argument as it is if it consists of ASCII letters, digits and the
// given punctuation, which must mean nothing to a shell.
func ShellUnlessPlain(s, punctuation string) string {
	if s != "" && strings.Trim(s, alphanumeric+punctuation) == "" {
		return s
	}
	return Shell(s)
}
