//go:build !lightcone_handlers

package supervise

// Without the runtime patch of simtest.Main, the hooks of label_on.go compile to nothing.
type label struct{}

func (*label) attach(uint64, func() string) {}
func (*label) detach()                      {}
func (*label) hasFailed() bool              { return false }
