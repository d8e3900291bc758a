package host

import (
	"regexp"
	"sync"
)

// LazyRegexp returns a function that compiles an expression when it is first needed. Each run starts new processes, so
// the packages in them should do little work when they are initialized.
func LazyRegexp(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
