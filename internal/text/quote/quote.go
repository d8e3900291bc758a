// Package quote keeps users' text from being read as shell syntax. It imports only the standard library, so any
// package may use it.
//
// A printed command is often pasted on another machine, for example from the log of a CI job. Arguments are therefore
// written so that sh, PowerShell and cmd.exe all read them alike, wherever such a form exists.
package quote

import (
	"runtime"
	"strings"
)

const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

// Shell quotes an argument. It uses double quotes, the only kind that cmd.exe knows. If those do not protect the
// argument in every shell, it quotes for PowerShell on Windows, and for sh elsewhere.
func Shell(s string) string { return shellOn(runtime.GOOS, s) }

func shellOn(goos, s string) string {
	windows := goos == "windows"
	switch {
	case !expandsInDoubleQuotes(s) && (windows || !expandsOnlyInSh(s)):
		return `"` + s + `"`
	case windows:
		return "'" + strings.ReplaceAll(s, "'", "''") + "'"
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// expandsInDoubleQuotes reports whether double quotes would fail to protect s on any platform.
func expandsInDoubleQuotes(s string) bool {
	// PowerShell also ends a string at a typographic quote.
	if strings.ContainsAny(s, "\"`“”„") || strings.HasSuffix(s, `\`) {
		return true
	}
	// A dollar sign starts no variable where it ends a part of a -run pattern.
	for _, after := range strings.Split(s, "$")[1:] {
		if after != "" && !strings.ContainsAny(after[:1], "/|)") {
			return true
		}
	}
	return strings.Contains(s, "$$")
}

// expandsOnlyInSh reports whether s has an escape of sh, or a history expansion of an interactive bash or zsh.
func expandsOnlyInSh(s string) bool {
	return strings.ContainsAny(s, "!\n") || strings.Contains(s, `\\`) || strings.Contains(s, `\$`)
}

// ShellUnlessPlain is like [Shell], but leaves an argument as it is if it consists of ASCII letters, digits and the
// given punctuation, which must mean nothing to sh.
func ShellUnlessPlain(s, punctuation string) string {
	if s != "" && strings.Trim(s, alphanumeric+punctuation) == "" && !isPowerShellSyntax(s) {
		return s
	}
	return Shell(s)
}

// isPowerShellSyntax reports whether PowerShell would split or expand a word that is plain to sh.
func isPowerShellSyntax(word string) bool {
	isParameter := strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "--")
	if isParameter && strings.ContainsAny(word, ".:") {
		return true
	}
	return strings.HasPrefix(word, "@") || strings.Contains(word, ",") // splatting, or an array
}
