//go:build !(darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd)

package resultdir

// lock does nothing, since this platform cannot lock a folder.
func lock(string) (unlock func()) { return func() {} }
